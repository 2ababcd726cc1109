using System.Collections.Concurrent;
using System.Diagnostics;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Activities.Workflows.Scopes;

/// <summary>One attempt of a user's own activity. It keeps what the author's code could otherwise repeat, swallow or reveal.</summary>
internal sealed class OwnAttempt(ClusterScope scope)
{
    /// <summary>The results of the step's finished changes and waits, by their texts.</summary>
    private static readonly JsonProperty<Dictionary<string, string>> PassedProperty = new("Passed");

    private readonly ConcurrentDictionary<string, bool> _reached = new(StringComparer.Ordinal);
    private readonly Lock _storing = new();
    private NotYetException? _wait;

    public HttpClient Http => field ??= scope.Service<OwnConnections>().CreateClient(scope);

    private SecretMask Mask => field ??= scope.Secrets.MaskOf(scope.Cluster);

    private Dictionary<string, string> Passed => scope.Context.Get(PassedProperty) ?? [];

    public string Hide(string text) => Mask.Hide(text);

    public async Task<Progress> RunAsync(Func<ClusterScope, Task<Progress>> attempt)
    {
        try
        {
            var progress = await attempt(scope);
            return _wait?.Progress ?? progress with { Waiting = Hide(progress.Waiting) };
        }
        catch (Exception) when (_wait is not null)
        {
            return _wait.Progress;
        }
        catch (Exception fault) when (!scope.CancellationToken.IsCancellationRequested && !MayPassUnchanged(fault))
        {
            throw new OwnActivityException(Hide(Describe(fault)), Transience.IsTransient(fault), Hide($"{fault}"))
            {
                Cause = (fault as MasterplanException)?.Cause ?? new Cause.OwnActivityFails(),
            };
        }
    }

    /// <summary>Does a change or a wait, unless an earlier attempt has passed it. The function gets the text without secrets.</summary>
    public async Task<string> OnceAsync(string text, Func<string, Task<string>> part)
    {
        if (_wait is not null)
            throw _wait;

        var shown = Hide(text.ReplaceLineEndings(" ").Trim());
        if (shown.Length == 0)
            throw new ArgumentException("A change or a wait has an empty text.");
        if (!_reached.TryAdd(shown, true))
            throw new ArgumentException($"The step uses the text '{shown}' twice. Add what differs, such as the node's name.");
        if (Passed.TryGetValue(shown, out var result))
            return result;

        try
        {
            result = await part(shown);
        }
        catch (NotYetException wait)
        {
            _wait = wait;
            throw;
        }

        lock (_storing)
            scope.Context.Set(PassedProperty, new(Passed) { [shown] = result });
        return result;
    }

    /// <summary>The message of a mistake in the code, such as a null reference, means little without its place.</summary>
    private static string Describe(Exception fault)
    {
        var frames = fault is SystemException ? new StackTrace(fault, fNeedFileInfo: true).GetFrames() : [];
        var own = Array.Find(frames, frame => frame.GetFileName() is not null && !IsOurs(frame.GetMethod()?.DeclaringType));
        return own is null
            ? fault.Message
            : $"{fault.Message} ({fault.GetType().Name} in {Path.GetFileName(own.GetFileName())}, line {own.GetFileLineNumber()})";
    }

    private static bool IsOurs(Type? type) => type?.Assembly.GetName().Name is "Masterplan.Activities" or "Masterplan.Operations";

    /// <summary>Masterplan's handlers know these faults by their types.</summary>
    private bool MayPassUnchanged(Exception fault) => IsOurs(fault.GetType()) && Hide($"{fault}") == $"{fault}";
}

/// <summary>The fault of a user's own activity, without secrets. It keeps no inner exception, because an incident stores that.</summary>
internal sealed class OwnActivityException(string message, bool isTransient, string trace) : MasterplanException(message, isTransient)
{
    public override string StackTrace => trace;
}
