namespace Masterplan.Real.Watching;

/// <summary>The way that a request takes. A write goes to the API too.</summary>
public enum Route { Ingress, Api, Service, Dns }

/// <summary>A request that has ended.</summary>
public sealed record Request(Route Route, string From, DateTimeOffset Began, DateTimeOffset Ended, string? Error)
{
    public override string ToString() =>
        $"{Route} from {From}, {Began:HH:mm:ss.fff} to {Ended:HH:mm:ss.fff}: {Error ?? "answered"}";
}

/// <summary>The time between two events in which requests on some routes may fail.</summary>
public sealed record Gap(DateTimeOffset From, DateTimeOffset Until, params Route[] Routes)
{
    /// <summary>A request's error must contain one of these.</summary>
    public string[] Causes { get; init; } = [""];

    public bool Covers(Request request) =>
        Routes.Contains(request.Route) && request.Ended >= From && request.Began <= Until
        && Causes.Any(cause => $"{request.Error}".Contains(cause, StringComparison.Ordinal));
}

/// <summary>An object whose creation the API has acknowledged.</summary>
public sealed record Write(string Name, DateTimeOffset Began, DateTimeOffset Ended);
