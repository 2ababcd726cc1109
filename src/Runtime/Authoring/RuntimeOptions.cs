namespace Masterplan.Runtime.Authoring;

public sealed record RuntimeOptions
{
    /// <summary>The SQLite file. Its folder must exist.</summary>
    public string DatabasePath { get; init; } = "masterplan.db";

    /// <summary>An address or a connection string. If set, PostgreSQL replaces the SQLite file.</summary>
    public string? PostgresConnection { get; init; }

    /// <summary>If true, a PostgreSQL server that accepts no writes is waited for like one that is away. Otherwise, writes fail.</summary>
    public bool WaitsWhileReadOnly { get; init; }

    /// <summary>The folder with the assemblies of users' own activities.</summary>
    public string? ActivityFolder { get; init; }

    /// <summary>Activities mostly wait for I/O, so this exceeds the number of cores.</summary>
    public int MaxConcurrency { get; init; } = 64;

    /// <summary>The levels of workflows that start each other.</summary>
    public int MaxDepth { get; init; } = 100;

    /// <summary>The runs that follow from one start.</summary>
    public int MaxRuns { get; init; } = 100_000;

    /// <summary>The steps of all runs that follow from one start. Attempts of a waiting step do not count.</summary>
    public int MaxSteps { get; init; } = 1_000_000;

    public string HostName { get; init; } = $"{Environment.MachineName}:{Environment.ProcessId}";

    /// <summary>Leases are renewed after a third of this time.</summary>
    public TimeSpan LeaseDuration { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// True if no other process executes runs of this database. At its start, this host then takes over all leases. Other processes may
    /// still read and store requests.
    /// </summary>
    public bool IsExclusive { get; init; } = true;

    /// <summary>If false, other hosts start scheduled runs. The next one that does catches up once.</summary>
    public bool FiresSchedules { get; init; } = true;

    /// <summary>This host executes runs only after this task has completed.</summary>
    public Task Begin { get; init; } = Task.CompletedTask;

    /// <summary>On shutdown, activities have this long to finish. Then they are cancelled, and run again after the next start.</summary>
    public TimeSpan StopGrace { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Before that, a request of a workflow has this long to get its response.</summary>
    public TimeSpan RequestGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The default for definitions without an incident strategy. False suspends the run with an incident.</summary>
    public bool FaultOnIncident { get; init; }

    /// <summary>A definition with an activity of such a type suspends by default.</summary>
    public Func<Type, bool> SuspendsWith { get; init; } = _ => false;

    public InheritedInput? InheritedInput { get; init; }

    /// <summary>The <see cref="RunStarter"/> of a start that names none.</summary>
    public Func<string?> CurrentStarter { get; init; } = () => null;

    /// <summary>Creates the frames of a definition, the innermost first.</summary>
    public Func<JsonObject, IEnumerable<IFrame>> Frames { get; init; } = _ => [];

    /// <summary>Applies when a version is published. Versions that are published already stay usable.</summary>
    public StepCheck? PublishingCheck { get; init; }

    /// <summary>The same for faults that only the JSON shows.</summary>
    public DocumentCheck? DocumentCheck { get; init; }

    /// <summary>Further reasons against publishing, which may depend on the workflows that a document calls.</summary>
    public IReadOnlyList<CallCheck> CallChecks { get; init; } = [];

    /// <summary>The cause of a failed step's incident. Null keeps the cause that its fault carries.</summary>
    public Func<ActivityExecutionContext, Exception, string?> CauseOf { get; init; } = (_, _) => null;

    /// <summary>Whether the runtime expands references such as ${input:NAME} in this input. Other steps expand their own.</summary>
    public Func<ActivityDescriptor, InputDescriptor, bool> ExpandsReferences { get; init; } = (_, _) => false;

    /// <summary>The input whose text becomes the name of a dispatched run.</summary>
    public string? NamingInput { get; init; }

    public TimeSpan HttpTimeout { get; init; } = TimeSpan.FromSeconds(100);

    public bool AllowPrivateAddresses { get; init; }

    /// <summary>Returns the handler that carries the HTTP requests of workflows.</summary>
    public Func<HttpMessageHandler, HttpMessageHandler> Transport { get; init; } = sockets => sockets;

    /// <summary>How often the host polls for work that other processes have stored.</summary>
    public TimeSpan WatchPeriod { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>For a virtual clock and SQLite: a checkpoint waits this long on the clock, instead of waiting for the disk.</summary>
    public TimeSpan? WriteTime { get; init; }

    public TimeSpan ScriptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>In bytes, for one expression.</summary>
    public long ScriptMemory { get; init; } = 64 * 1024 * 1024;

    public int ScriptRecursion { get; init; } = 100;
}

/// <summary>More input for an awaited child. It gets the names of the inputs that the child declares and that the step gives.</summary>
public delegate IReadOnlyDictionary<string, string> InheritedInput(
    ActivityExecutionContext parent, IEnumerable<string> declared, IEnumerable<string> given);

/// <summary>Returns the faults of a document's steps. It gets the type of each step, by the step's id.</summary>
public delegate IEnumerable<(JsonObject Step, string Reason)> DocumentCheck(
    JsonObject document, IReadOnlyDictionary<string, ActivityDescriptor> kinds);

/// <summary>Returns the faults of a document's steps.</summary>
public delegate IEnumerable<(JsonObject Step, string Reason)> CallCheck(JsonObject document, CalledWorkflow called);

/// <summary>The document of the workflow that a step embeds or calls. Null if there is none, or its ID is computed.</summary>
public delegate JsonObject? CalledWorkflow(JsonObject step);

/// <summary>Returns why a step cannot work, or null. It gets the step's display name, and the names of the workflow's inputs.</summary>
public delegate string? StepCheck(Activity step, string name, IEnumerable<string> inputs);
