using Masterplan.Host.Commands;

namespace Masterplan.Host.Tests.Commands;

public sealed class WordWrapTests
{
    [Theory]
    [InlineData("  Deployment 'web' is interrupted: it has one replica.", "  Deployment 'web' is interrupted: it\n    has one replica.")]
    [InlineData("It refuses changes until `masterplan compact demo`, so run it.", "It refuses changes until\n`masterplan compact demo`, so run it.")]
    [InlineData("Then: ./masterplan runs retry 1 --data /a/long/path --cloud rehearsal", "Then:\n./masterplan runs retry 1 --data /a/long/path --cloud rehearsal")]
    [InlineData("masterplan: this error is no command, so it is wrapped.", "masterplan: this error is no command, so\nit is wrapped.")]
    public void Lines_break_between_words_and_never_inside_a_command(string line, string wrapped) => WordWrap.Apply(line, 40).ShouldBe(wrapped);
}
