using System.Reflection;

namespace Masterplan.Rehearsal.Nodes.Processes;

/// <summary>In Flags/*.txt, <c>?</c> marks a switch, and <c>&lt;1.37</c> or <c>&gt;=1.36</c> limits the versions.</summary>
internal sealed class ProgramFlags
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<Known>> Tables = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<string>> _values;

    private ProgramFlags(Dictionary<string, List<string>> values) => _values = values;

    public string? this[string name] => _values.GetValueOrDefault(name)?.LastOrDefault();

    public IReadOnlyList<string> All(string name) => _values.GetValueOrDefault(name) ?? [];

    public IEnumerable<string> Items(string name) => All(name).SelectMany(v => v.Split(',', StringSplitOptions.RemoveEmptyEntries));

    public bool Is(string name, bool fallback = false) => this[name] is { } value ? value is "true" or "1" : fallback;

    public string Need(string name) =>
        this[name] is { Length: > 0 } value ? value : throw new RefusalException($"Error: required flag(s) \"{name}\" not set");

    public static ProgramFlags Parse(ProgramStart start)
    {
        var table = TableFor(start.Program, start.Version);
        var values = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        for (var i = 0; i < start.Arguments.Count; i++)
        {
            var (name, value) = Cut(start, start.Arguments[i]);
            if (!table.TryGetValue(name, out var known))
                throw new RefusalException(Unknown(start.Program, name), start.Program == "etcd" ? 2 : 1);
            if (value is null && !known.IsSwitch)
                value = ++i < start.Arguments.Count ? start.Arguments[i]
                    : throw new RefusalException($"Error: flag needs an argument: --{name}");
            if (known.IsSwitch && value is not null && !IsBoolean(value))
                throw new RefusalException($"Error: invalid argument \"{value}\" for \"--{name}\" flag: "
                    + $"strconv.ParseBool: parsing \"{value}\": invalid syntax");
            values.TryAdd(name, []);
            values[name].Add(value ?? "true");
        }

        var flags = new ProgramFlags(values);
        if (start.Program.StartsWith("kube", StringComparison.Ordinal))
            FeatureGates.Check(flags.Items("feature-gates").Select(gate => gate.Split('=')[0]));
        return flags;
    }

    private static (string Name, string? Value) Cut(ProgramStart start, string argument)
    {
        if (!argument.StartsWith('-'))
            throw new RefusalException(start.Program == "etcd"
                ? $"error verifying flags, '{argument}' is not a valid flag. See 'etcd --help'."
                : $"Error: unknown command \"{argument}\" for \"{start.Program}\"");
        var bare = argument.TrimStart('-');
        return bare.IndexOf('=', StringComparison.Ordinal) is > 0 and var at ? (bare[..at], bare[(at + 1)..]) : (bare, null);
    }

    private static bool IsBoolean(string value) => value is "1" or "0" or "t" or "f" or "T" or "F" || bool.TryParse(value, out _);

    private static string Unknown(string program, string name) =>
        program is "etcd" or "flanneld" ? $"flag provided but not defined: -{name}" : $"Error: unknown flag: --{name}";

    private static Dictionary<string, Known> TableFor(string program, string version)
    {
        var table = Tables.GetOrAdd(program, Load);
        var at = Number(version);
        return table.Where(k => at >= k.Since && at < k.Until).DistinctBy(k => k.Name).ToDictionary(k => k.Name, StringComparer.Ordinal);
    }

    private static int Number(string version)
    {
        var parts = version.TrimStart('v').Split('.', '-');
        return parts.Length >= 2 && int.TryParse(parts[0], out var major) && int.TryParse(parts[1], out var minor)
            ? (major * 1000) + minor : 0;
    }

    private static IReadOnlyList<Known> Load(string program)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream($"Flags/{program}.txt")
            ?? throw new InvalidOperationException($"No table of flags for '{program}'.");
        using var reader = new StreamReader(stream);
        var known = new List<Known>();
        while (reader.ReadLine() is { } line)
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words.Length == 0 || words[0][0] == '#')
                continue;
            var since = words.Skip(1).Where(w => w.StartsWith(">=", StringComparison.Ordinal)).Select(w => Number(w[2..])).FirstOrDefault();
            var until = words.Skip(1).Where(w => w.StartsWith('<')).Select(w => Number(w[1..])).FirstOrDefault(int.MaxValue);
            known.Add(new Known(words[0].TrimEnd('?'), words[0].EndsWith('?'), since, until));
        }

        return known;
    }

    private sealed record Known(string Name, bool IsSwitch, int Since, int Until);
}
