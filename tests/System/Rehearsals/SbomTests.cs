using System.Text.Json.Nodes;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

/// <summary>Trivy reads only the components at the top level, and finds advisories by a component's name or its source package.</summary>
public sealed class SbomTests
{
    private const string Describing = """
        folder=$(mktemp -d); trap 'rm -rf "$folder"' EXIT; cd "$folder"
        mkdir -p program/studio/_framework image/{etc,usr/bin,var/lib/dpkg/status.d}
        echo '{"libraries": {"masterplan/1.0.0": {"type": "project"}, "Jint/4.1.0": {"type": "package"}}}' >program/masterplan.deps.json
        echo '{"name": "@elsa-workflows/elsa-studio-wasm", "version": "3.5.0"}' >program/studio/package.json
        cp "$1/Shouldly.dll" program/studio/_framework/Shouldly.abc.wasm

        printf '%s\n' ID=debian 'VERSION_ID="12"' >image/etc/os-release
        printf '%s\n' '#!/bin/sh' "echo '$2'" >image/usr/bin/kubectl
        chmod +x image/usr/bin/kubectl
        cd image/var/lib/dpkg/status.d
        printf '%s\n' 'Package: libssl3' 'Source: openssl' 'Version: 3.0.17-1~deb12u2' >libssl3
        printf '%s\n' 'Package: busybox' 'Source: busybox (1:1.35.0-4)' 'Version: 1:1.35.0-4+b5' >busybox
        printf '%s\n' 'Package: tzdata' 'Version: 2026b-0+deb12u1' >tzdata
        dotnet "$1/Masterplan.Sbom.dll" "$folder/program" "$folder/image"
        """;

    private const string Kubectl = """{"clientVersion": {"gitVersion": "v1.37.4", "goVersion": "go1.26.3"}}""";

    [Theory]
    [InlineData("Jint", "library", "pkg:nuget/Jint@4.1.0")]
    [InlineData("@elsa-workflows/elsa-studio-wasm", "application", "pkg:npm/%40elsa-workflows/elsa-studio-wasm@3.5.0")]
    [InlineData("Shouldly", "library", "pkg:nuget/Shouldly@")]
    [InlineData("k8s.io/kubernetes", "application", "pkg:golang/k8s.io/kubernetes@v1.37.4")]
    [InlineData("stdlib", "library", "pkg:golang/stdlib@v1.26.3")]
    [InlineData("libssl3", "library", "pkg:deb/debian/libssl3@3.0.17-1~deb12u2?distro=debian-12")]
    public async Task Each_part_is_at_the_top_level(string name, string type, string purl)
    {
        var component = await ComponentAsync(name);

        $"{component["type"]}".ShouldBe(type);
        $"{component["purl"]}".ShouldStartWith(purl);
        component["components"].ShouldBeNull();
    }

    [Fact]
    public async Task The_operating_system_is_a_component()
    {
        var system = await ComponentAsync("debian");

        $"{system["type"]} {system["version"]}".ShouldBe("operating-system 12");
    }

    [Theory]
    [InlineData("libssl3", "openssl", "3.0.17-1~deb12u2")]
    [InlineData("busybox", "busybox", "1:1.35.0-4")]
    [InlineData("tzdata", "tzdata", "2026b-0+deb12u1")]
    public async Task A_package_names_its_source(string name, string source, string version)
    {
        var properties = (await ComponentAsync(name))["properties"]!.AsArray().Select(one => $"{one!["name"]}={one["value"]}").ToList();

        properties.ShouldContain($"aquasecurity:trivy:SrcName={source}");
        properties.ShouldContain($"aquasecurity:trivy:SrcVersion={version}");
    }

    private static async Task<JsonNode> ComponentAsync(string name)
    {
        var bom = JsonNode.Parse(await UserShell.AdministerAsync(Describing, AppContext.BaseDirectory, Kubectl))!;
        return bom["components"]!.AsArray().Where(one => $"{one!["name"]}" == name).ShouldHaveSingleItem()!;
    }
}
