using System.Net;
using System.Text.RegularExpressions;
using Masterplan.Activities.Health.Traffic;
using Masterplan.Activities.Kubernetes.Admission;

namespace Masterplan.Activities.Health.Usage;

/// <summary>
/// Separates a broken webhook or extension from a refusal.
/// A webhook may refuse with any status, so only the API server's words show that it could not call one.
/// </summary>
internal static partial class KindFaults
{
    /// <summary>Null if the error is no fault of a webhook or an admission policy.</summary>
    public static TrafficPath? OfWrite(KindTrial trial, UsageError error, bool isBare)
    {
        var symptom = $"A dry run shows that {trial.Name} cannot be written: {error.Text}.";
        if (Refusals.BrokenPolicyIn(error.Text) is { } policy)
            return UsageProbe.PathTo(policy, UsageKinds.Policy).Failed(symptom);

        var isFailedCall = error.Status >= HttpStatusCode.InternalServerError;
        if (isFailedCall && FailedCall().Match(error.Text) is { Success: true } call)
        {
            var path = UsageProbe.PathTo(call.Groups[1].Value, UsageKinds.Write);
            var mayHaveCrashed = isBare && !NoConnection().IsMatch(error.Text);
            return mayHaveCrashed ? null : path.Failed(symptom);
        }

        return isBare && !NoConnection().IsMatch(error.Text) ? null : OfConversion(trial, error);
    }

    public static TrafficPath? OfRead(KindTrial trial, UsageError error)
    {
        if (OfConversion(trial, error) is { } fault)
            return fault;

        return trial.IsCustom && error.Status == HttpStatusCode.InternalServerError ? Unreadable(trial.Name, error) : null;
    }

    /// <summary>With 401, the backend does not trust the API server.</summary>
    public static TrafficPath? OfApiService(string name, UsageError error) =>
        error.Status is HttpStatusCode.Unauthorized or (>= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented)
            ? Unreadable(name, error)
            : null;

    private static TrafficPath Unreadable(string name, UsageError error) =>
        UsageProbe.PathTo(name, UsageKinds.Extension).Failed($"The objects of '{name}' cannot be read: {error.Text}.");

    private static TrafficPath? OfConversion(KindTrial trial, UsageError error) =>
        trial.IsCustom && FailedConversion().IsMatch(error.Text) && !error.Text.StartsWith("admission webhook", StringComparison.Ordinal)
            ? UsageProbe.PathTo(trial.Name, UsageKinds.Conversion)
                .Failed($"The objects of '{trial.Name}' cannot be used in each of their versions: {error.Text}.")
            : null;

    [GeneratedRegex("^(?:Internal error occurred: )?failed calling webhook \"([^\"]+)\"")]
    private static partial Regex FailedCall();

    [GeneratedRegex("conversion webhook for .* (failed|returned)")]
    private static partial Regex FailedConversion();

    [GeneratedRegex("dial tcp|tls: |x509: |no endpoints available|no service port|service \"[^\"]+\" not found")]
    private static partial Regex NoConnection();
}
