using Masterplan.Activities.Certificates.Rotation;

namespace Masterplan.Activities.Tests.Certificates.Rotation;

public sealed class AuditedUseTests
{
    private const string Line = """
        {"kind":"Event","user":{"username":"admin","extra":{"authentication.kubernetes.io/credential-id":["X509SHA256=ab12"]}},"requestReceivedTimestamp":"2026-12-01T10:00:00.000000Z"}
        """;

    [Fact]
    public void Line_names_the_user_and_the_certificate() =>
        AuditedUse.Parse(Line).ShouldBe(new("admin", "ab12", "", new(2026, 12, 1, 10, 0, 0, TimeSpan.Zero)));

    [Fact]
    public void Damaged_line_never_throws()
    {
        var random = new Random(46);
        for (var round = 0; round < 500; round++)
        {
            var cut = random.Next(Line.Length);
            AuditedUse.Parse(Line[..cut]).ShouldBeNull();
            Should.NotThrow(() => AuditedUse.Parse(Line[..cut] + Line[random.Next(cut, Line.Length)..]));
        }
    }
}
