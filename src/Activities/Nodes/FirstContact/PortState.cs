namespace Masterplan.Activities.Nodes;

public enum PortState
{
    Silent,
    Refused,
    Open,
}
