namespace Masterplan.Rehearsals.Harness;

/// <summary>Writes specs with manifests and charts, and reads their objects.</summary>
internal static class Applications
{
    public static string Spec(Stage stage, string own) => stage.Spec(
        more: $"addOns: {{ coreDns: false, metricsServer: false, ingress: none, volumes: false, networkPolicies: false }}\n{own}");

    public static Task<Ended> ApplyAsync(Stage stage, string own) => stage.ShouldRunAsPlannedAsync("--spec", Spec(stage, own));

    public static string Manifest(string name, string fields, params string[] objects) =>
        $"{{name: {name}, {fields} content: \"{string.Join(@"\n---\n", objects)}\"}}";

    public static string Chart(string fields, params string[] objects) =>
        $"{{name: web, {fields} repository: 'https://charts.example.org', version: 1.0.0, values: {{extraObjects: [{string.Join(", ", objects)}]}}}}";

    /// <summary>Pods in the namespace default may then use host ports and folders.</summary>
    public static async Task AllowHostAccessAsync(this Stage stage) =>
        (await stage.KubectlAsync("label", "namespace", "default", "pod-security.kubernetes.io/enforce=privileged")).ShouldSucceed();

    public static async Task SetAsync(Stage stage, string value) =>
        (await stage.PipeAsync($"{value}\n", "secrets", "set", "demo", "password")).ShouldSucceed();

    public static async Task<string> ReadAsync(Stage stage, string what, string field) =>
        (await stage.KubectlAsync(["get", .. what.Split(' '), "-o", $"jsonpath={{.{field}}}"])).ShouldSucceed().Output;

    public static async Task ShouldExistAsync(Stage stage, params string[] objects) =>
        (await stage.KubectlAsync(["get", .. objects])).ShouldSucceed();

    public static async Task ShouldBeGoneAsync(Stage stage, params string[] objects) =>
        (await stage.KubectlAsync(["get", .. objects, "--ignore-not-found", "-o", "name"])).ShouldSucceed().Output.ShouldBeEmpty();
}
