namespace Masterplan.Operations.Access;

/// <summary>Each role includes the ones before it.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<AccessRole>))]
internal enum AccessRole
{
    Viewer,
    Operator,
    Admin,
}
