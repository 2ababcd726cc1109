using Masterplan.Activities.Clusters.Specs;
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
    [InlineData("kubectl v1.34.3", "--kubectl ../kubectl", "is kubectl v1.34.3, but the image needs v1.37")]
    [InlineData("kubectl v1.36.2", "--kubectl ../kubectl", "is kubectl v1.36.2, but the image needs v1.37")]
    [InlineData("kubectl v1.38.0", "--kubectl ../kubectl", "is kubectl v1.38.0, but the image needs v1.37")]
    [InlineData("kubectl v1.370.0", "--kubectl ../kubectl", "is kubectl v1.370.0, but the image needs v1.37")]
    [InlineData("", "--kubectl /bin/false", "does not report a version of kubectl")]
    [InlineData("kubectl v1.37.4; publish 0000", "", "does not match its checksum")]
    [InlineData("kubectl v1.36.2; publish", "", "is kubectl v1.36.2, but the image needs v1.37")]
    public async Task It_refuses_before_it_builds(string change, string arguments, string reason)
    {
        var printed = await ReleaseAsync(change, arguments);

        printed.ShouldContain(reason);
        printed.ShouldEndWith("exit code 2\n");
    }

    [Theory]
    [InlineData("kubectl v1.37.0", "--kubectl ../kubectl")]
    [InlineData("kubectl v1.37.4; publish", "")]
    [InlineData("", "")]
    public async Task It_builds_with_a_kubectl_of_the_right_minor_version_or_with_none(string change, string arguments) =>
        (await ReleaseAsync(change, arguments)).ShouldEndWith("exit code 99\n");

    [Fact]
    public void Both_images_have_the_same_kubectl_which_supports_every_new_cluster()
    {
        var version = ValueOf("release", "kubectl_version=");
        var minor = KubernetesVersion.Parse(version).Minor;

        ValueOf("Dockerfile", "ARG KUBECTL_VERSION=").ShouldBe(version);
        SupportedVersions.OldestNewMinor.ShouldBeInRange(minor - 1, minor + 1);
        SupportedVersions.Has(new(1, minor + 2, 0)).ShouldBeFalse("kubectl supports a difference of one minor version.");

        static string ValueOf(string file, string prefix) =>
            File.ReadLines(Repository.PathOf(file)).Single(line => line.StartsWith(prefix, StringComparison.Ordinal))[prefix.Length..];
    }

    /// <summary>The build ends at its first call of dotnet. curl has only the files that `publish` has given it.</summary>
    private static Task<string> ReleaseAsync(string change, string arguments) => UserShell.AdministerAsync($$"""
        folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT; mkdir "$folder"/{bin,site}; PATH=$folder/bin:$PATH
        program() { printf '%s\n' '#!/bin/bash' "$2" >"$folder/$1"; chmod +x "$folder/$1"; }
        kubectl() { program kubectl "echo 'Client Version: $1'"; }
        publish() { cp ../kubectl ../site/; echo -n "${1:-$(sha256sum <../kubectl | cut -c 1-64)}" >../site/kubectl.sha256; }
        program bin/dotnet 'exit 99'
        program bin/curl 'cat "${0%/*}/../site/$(basename "${@: -1}")"'

        git init --quiet "$folder/clone"; cd "$folder/clone"; cp "$1" .; git add .
        git -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --message test
        {{change}}
        code=0; ./release {{arguments}} 2>&1 || code=$?
        echo "exit code $code"
        [ "$code" != 2 ] || [ ! -e .build ]
        """, Repository.PathOf("release"));
}
