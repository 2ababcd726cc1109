using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Masterplan.Operations.Catalog;
using Masterplan.Rehearsals.Harness;
using Masterplan.Scenarios.Rules;

namespace Masterplan.Scenarios.Losses;

/// <summary>What a way has answered to a start.</summary>
/// <param name="Code">The exit code, or the status.</param>
/// <param name="Text">All that was shown.</param>
internal sealed record Reply(int Code, string Text);

/// <summary>Sends the request of one case to a server, as an admin.</summary>
internal sealed partial class Starter(Stage stage, LossCase loss, Remote remote, HttpClient http)
{
    public Stage Stage => stage;

    public Operation Operation => loss.Operation;

    public JsonObject Inputs => loss.Request();

    /// <summary>The operation's command, with its options.</summary>
    public IEnumerable<string> Command => [Operation.Command, "demo", .. Inputs.SelectMany(OptionOf)];

    public Dictionary<string, string> Form
    {
        get
        {
            var fields = Inputs.ToDictionary(input => InputOf(input.Key).FormName, input => $"{input.Value}");
            if (Operation.Consent == Consent.LossesByName)
                fields[OperationForm.TypedName] = "demo";
            return fields;
        }
    }

    public static async Task<Starter> OpenAsync(Stage stage, LossCase loss)
    {
        var remote = await stage.ServeAsync(Desk.Token, role: "admin");
        var http = stage.Own(stage.Http(new(remote.Address)));
        http.DefaultRequestHeaders.Authorization = new("ApiKey", remote.Key);
        return new(stage, loss, remote, http);
    }

    /// <summary>Leaves a run that has started to the server.</summary>
    public async Task<Reply> TypeAsync(IEnumerable<string> words, bool isYes)
    {
        using var running = remote.Start([.. words, .. isYes ? ["--yes"] : Array.Empty<string>()]);
        var ending = running.EndAsync();
        await Task.WhenAny(ending, Task.Delay(TimeSpan.FromMinutes(10), stage.Clock, Desk.Token));
        if (ending.IsCompleted)
            return new((await ending).ExitCode, (await ending).Errors);

        await running.KillAsync();
        return new(0, "");
    }

    public async Task<Reply> PostAsync(string path, object? body = null)
    {
        using var answer = await http.PostAsJsonAsync(path, body ?? new { }, Desk.Token);
        var text = await answer.Content.ReadAsStringAsync(Desk.Token);
        return new((int)answer.StatusCode, Regex.Unescape(text));
    }

    public async Task<JsonNode> PlanAsync(string path, object? body = null)
    {
        using var answer = await http.PostAsJsonAsync(path, body ?? new { }, Desk.Token);
        var text = await answer.Content.ReadAsStringAsync(Desk.Token);
        answer.StatusCode.ShouldBe(HttpStatusCode.OK, text);
        return JsonNode.Parse(text)!;
    }

    public async Task<Reply> SubmitAsync(string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        using var form = new FormUrlEncodedContent(fields);
        using var answer = await http.PostAsync(path, form, Desk.Token);
        return new((int)answer.StatusCode, WebUtility.HtmlDecode(await answer.Content.ReadAsStringAsync(Desk.Token)));
    }

    /// <summary>The hidden field with which the page of a plan starts that plan.</summary>
    public async Task<string> ShowAsync(string path, IEnumerable<KeyValuePair<string, string>> fields)
    {
        var page = await SubmitAsync(path, fields);
        var field = ShownPlan().Match(page.Text);
        field.Success.ShouldBeTrue(page.Text);
        return field.Groups[1].Value;
    }

    [GeneratedRegex("name=\"acceptedLosses\" value=\"([^\"]*)\"", RegexOptions.IgnoreCase)]
    private static partial Regex ShownPlan();

    private OperationInput InputOf(string name) => Operation.Inputs.Single(input => input.Name == name);

    private string[] OptionOf(KeyValuePair<string, JsonNode?> given) => InputOf(given.Key) switch
    {
        { Kind: InputKind.Flag } flag => [flag.Option],
        { Kind: InputKind.Spec } spec => [spec.Option, stage.Write($"{given.Value}")],
        { Option: ['-', ..] option } => [option, $"{given.Value}"],
        _ => [$"{given.Value}"],
    };
}
