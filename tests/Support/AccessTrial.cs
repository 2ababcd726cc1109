namespace Masterplan.Tests.Support;

/// <summary>The manual's ways to limit a person to one namespace. The simulated API server and the real one must give the same answers.</summary>
internal sealed class AccessTrial(Func<string[], Task<string>> kubectl)
{
    private const string Robot = "system:serviceaccount:shop:robot";

    private static readonly string[] SetUp =
    [
        "create namespace shop",
        "create serviceaccount robot -n shop",
        "create rolebinding viewer -n shop --clusterrole view --user viewer --group viewers",
        "create rolebinding editor -n shop --clusterrole edit --user editor --serviceaccount shop:robot",
        "create rolebinding owner -n shop --clusterrole admin --user owner",
    ];

    /// <summary>Whether the viewer, the editor and the owner may do it.</summary>
    private static readonly (string Request, string Answers)[] Rights =
    [
        ("list pods -n shop", "yes yes yes"),
        ("get pods --subresource log -n shop", "yes yes yes"),
        ("watch deployments.apps -n shop", "yes yes yes"),
        ("get secrets -n shop", "no yes yes"),
        ("create pods --subresource exec -n shop", "no yes yes"),
        ("patch deployments.apps --subresource scale -n shop", "no yes yes"),
        ("delete ingresses.networking.k8s.io -n shop", "no yes yes"),
        ("create rolebindings.rbac.authorization.k8s.io -n shop", "no no yes"),
        ("update resourcequotas -n shop", "no no no"),
        ("update endpoints -n shop", "no no no"),
        ("list pods -n default", "no no no"),
    ];

    private static readonly (string Command, string Answer)[] Commands =
    [
        ("get pods -n shop --as guest --as-group viewers", "No resources found"),
        ("get pods -n shop --as guest", "User \"guest\" cannot list resource \"pods\""),
        ("auth whoami --as guest --as-group viewers", "[viewers system:authenticated]"),
        ($"auth whoami --as {Robot}", "[system:serviceaccounts system:serviceaccounts:shop system:authenticated]"),
        ("create configmap note -n shop --user robot", "configmap/note created"),
        ($"get configmap note -n shop --user robot --as {Robot} -o name", "configmap/note"),
        ("get pods -n shop --user robot --as owner", $"users \"owner\" is forbidden: User \"{Robot}\" cannot impersonate"),
        ($"get pods -n shop --user robot --as {Robot} --as-group system:masters", "groups \"system:masters\" is forbidden"),
        ("delete serviceaccount robot -n shop", "deleted"),
        ("get pods -n shop --user unused", "You must be logged in"),
        ("create serviceaccount robot -n shop", "created"),
        ("get pods -n shop --user unused", "You must be logged in"),
    ];

    /// <summary>Returns the wrong answers.</summary>
    public async Task<List<string>> RunAsync()
    {
        foreach (var command in SetUp)
            (await AskAsync(command)).ShouldContain("created");

        // A real API server remembers a good token for ten seconds, so the trial keeps a second one for after the deletion.
        foreach (var user in new[] { "robot", "unused" })
            await AskAsync($"config set-credentials {user} --token {await AskAsync("create token robot -n shop")}");

        List<string> wrong = [];
        foreach (var (request, expected) in Rights)
        {
            List<string> answers = [];
            foreach (var user in new[] { "viewer", "editor", "owner" })
                answers.Add(await AskAsync($"auth can-i {request} --as {user}"));
            if (string.Join(' ', answers) != expected)
                wrong.Add($"{request}: {string.Join(' ', answers)}");
        }

        foreach (var (command, expected) in Commands)
        {
            var answer = await AskAsync(command);
            if (!answer.Contains(expected, StringComparison.Ordinal))
                wrong.Add($"{command}: {answer}");
        }

        return wrong;
    }

    private async Task<string> AskAsync(string command) => (await kubectl(command.Split(' '))).Trim();
}
