using Masterplan.Rehearsal.Virtual;

namespace Masterplan.Rehearsals.Harness;

/// <summary>S3 on the stage's network. Activities.Tests checks the client against a real server.</summary>
public sealed class BucketServer
{
    public const string Key = "test:tester";
    public const string Secret = "for-tests-only";
    public const string Bucket = "backups";

    private readonly MemoryBucket _content = new();

    public BucketServer(Stage stage) => Address = stage.Listen(_content.HandleAsync);

    public string Address { get; }

    /// <summary>By BUCKET/NAME.</summary>
    public IDictionary<string, byte[]> Objects => _content.Objects;
}
