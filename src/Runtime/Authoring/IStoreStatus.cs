namespace Masterplan.Runtime.Authoring;

public interface IStoreStatus
{
    /// <summary>Null while the database can be read and written.</summary>
    StoreOutage? Outage { get; }

    /// <summary>Null if the error does not mean that the database is unavailable.</summary>
    StoreOutage? Explain(DbException error);
}

/// <summary>The reason names the database, the fault and the remedy, but no password.</summary>
public sealed record StoreOutage(DateTimeOffset Since, string Reason);
