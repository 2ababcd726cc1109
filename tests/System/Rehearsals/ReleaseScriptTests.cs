using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

public sealed class ReleaseScriptTests
{
    [Theory]
    [InlineData("echo >>release", "", " M release")]
    [InlineData("touch new.cs", "", "?? new.cs")]
    [InlineData("mkdir ../out; touch ../out/old", "../out", "out' is not empty")]
    [InlineData("rm -rf .git", "", "is not a clone")]
    [InlineData("", "--quick", "'--quick' is unknown")]
    [InlineData("", "--sign", "--sign needs an existing file")]
    [InlineData("", "--sign release", "is not an SSH key")]
    [InlineData("touch ../kubectl", "--kubectl ../kubectl", "is not a program")]
    public async Task It_refuses_before_it_builds(string change, string arguments, string reason)
    {
        var printed = await UserShell.AdministerAsync($"""
            folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT
            git init --quiet "$folder/clone"; cd "$folder/clone"; cp "$1" .; git add .
            git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --message test
            {change}
            ./release {arguments} 2>&1 || echo "exit code $?"
            [ ! -e .build ]
            """, Repository.PathOf("release"));
        printed.ShouldContain(reason);
        printed.ShouldEndWith("exit code 2\n");
    }
}
