using Masterplan.Activities.Clusters.Records;
using Masterplan.Activities.Clusters.Specs;
using Masterplan.Activities.Workflows.Steps;

namespace Masterplan.Operations.Setup;

/// <summary>Reads the files and streams that users hand in, up to a limit. A pipe has no length, and may never end.</summary>
internal static class UserInput
{
    private const int LargestFile = 8 << 20;

    /// <summary>Lets standard input follow its byte order mark, which PowerShell writes.</summary>
    public static void Install()
    {
        if (Console.IsInputRedirected)
            Console.SetIn(new StreamReader(Console.OpenStandardInput()));
    }

    /// <summary>Throws <see cref="IOException"/> past the limit.</summary>
    public static string Document(string path)
    {
        using var file = File.OpenRead(path);
        return Document(file);
    }

    public static string Document(Stream stream) => UserText.Read(Bytes(stream));

    public static string SecretFile(string path) => Document(path).Trim();

    /// <summary>All of standard input.</summary>
    public static string Secret(string subject) => Piped(subject, ends: "");

    /// <summary>The first line of standard input.</summary>
    public static string SecretLine(string subject) => Piped(subject, ends: "\r\n");

    private static string Piped(string subject, string ends)
    {
        const int Longest = ClusterSecrets.LongestOwn;
        var text = new StringBuilder();
        while (Console.In.Read() is >= 0 and var letter && !ends.Contains((char)letter))
        {
            if (letter == Rune.ReplacementChar.Value)
                throw new ConfigurationException(subject, "", "It is not a text in UTF-8. Encode a binary file first, as with base64.");
            if (text.Append((char)letter).Length > Longest + "\r\n".Length)
                throw new ConfigurationException(subject, "", $"Standard input has more than {Longest:N0} characters.");
        }

        return text.ToString().TrimStart(SpecText.ByteOrderMark);
    }

    private static byte[] Bytes(Stream stream)
    {
        using var content = new MemoryStream();
        var buffer = new byte[16 * 1024];
        while (stream.Read(buffer) is > 0 and var count)
        {
            content.Write(buffer, 0, count);
            if (content.Length > LargestFile)
                throw new IOException("It has more than 8 MiB.");
        }

        return content.ToArray();
    }
}
