using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Versioning;
using Masterplan.Runtime.Authoring;
using Masterplan.Runtime.Definitions.Assemblies;
using Microsoft.Extensions.Logging.Abstractions;

namespace Masterplan.Runtime.Tests.Definitions;

[UnsupportedOSPlatform("windows")]
public sealed class ActivityFolderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("activities ").FullName;

    [Theory]
    [InlineData("empty", "It is damaged")]
    [InlineData("cut", "It is damaged")]
    [InlineData("no library", "It needs 'Helper.dll'")]
    [InlineData("for Elsa", "built for an Elsa server")]
    [InlineData("newer", "built for Masterplan 99.0.0")]
    [InlineData("internal", "must be public")]
    [InlineData("Masterplan.Step", "'Masterplan.Step' is not free")]
    [InlineData("Elsa.WriteLine", "'Elsa.WriteLine' is not free")]
    [InlineData("Step", "is not free")]
    [InlineData("twice", "'Other.Step' is defined twice")]
    [InlineData("writable", "chmod o-w")]
    public void A_faulty_assembly_gets_one_error_and_the_others_load(string fault, string message)
    {
        Write("Good.dll", "Good.Step");
        var file = fault switch
        {
            "no library" => Write("bad/Bad.dll", "Other.Step", uses: "Helper"),
            "for Elsa" => Write("bad/Bad.dll", "Other.Step", uses: "Elsa.Workflows.Core"),
            "newer" => Write("bad/Bad.dll", "Other.Step", uses: "Masterplan.Activities, Version=99.0.0.0"),
            "internal" => Write("bad/Bad.dll", "Other.Step", TypeAttributes.NotPublic),
            _ => Write("bad/Bad.dll", fault.Contains('.') || fault == "Step" ? fault : "Other.Step"),
        };
        if (fault is "empty" or "cut")
            File.WriteAllBytes(file, File.ReadAllBytes(file)[..(fault == "cut" ? 700 : 0)]);
        if (fault == "twice")
            Write("Copy.dll", "Other.Step");
        if (fault == "writable")
            File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.OtherWrite);

        var folder = Open();

        folder.Faults.ShouldHaveSingleItem().ShouldContain(message);
        folder.Faults[0].ShouldContain(file);
        folder.Descriptors.ShouldHaveSingleItem().TypeName.ShouldBe("Good.Step");
    }

    [Fact]
    public void Each_assembly_gets_its_own_version_of_a_library()
    {
        foreach (var major in new[] { 1, 2 })
        {
            var library = $"Helper, Version={major}.0.0.0";
            Write($"team{major}/Team.dll", $"Team{major}.Step", uses: library);
            Save(Library(library).Assembly, $"team{major}/Helper.dll");
        }

        var helpers = Open().Descriptors.Select(activity => activity.ClrType.GetField("Used")!.FieldType.Assembly.GetName());

        helpers.Select(name => name.Version!.Major).ShouldBe([1, 2]);
    }

    [Fact]
    public void A_later_look_adds_new_files_and_keeps_the_loaded_ones()
    {
        Directory.Delete(_folder);
        var folder = Open();
        folder.Faults.ShouldHaveSingleItem().ShouldContain("does not exist");

        var file = Write("Late.dll", "Late.Step");
        folder.Refresh();
        File.WriteAllText(file, "overwritten");
        folder.Refresh();

        folder.Faults.ShouldBeEmpty();
        folder.Find("Late.Step").ShouldNotBeNull().Create().Type.ShouldBe("Late.Step");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static (PersistedAssemblyBuilder Assembly, Type Type) Library(string name)
    {
        var assembly = new PersistedAssemblyBuilder(new(name), typeof(object).Assembly);
        return (assembly, assembly.DefineDynamicModule("library").DefineType("Tool", TypeAttributes.Public).CreateType());
    }

    private ActivityFolder Open() => new(new() { ActivityFolder = _folder }, NullLogger<ActivityFolder>.Instance);

    private string Write(string file, string activity, TypeAttributes visibility = TypeAttributes.Public, string? uses = null)
    {
        var assembly = new PersistedAssemblyBuilder(new(Path.GetFileNameWithoutExtension(file)), typeof(object).Assembly);
        var type = assembly.DefineDynamicModule("own").DefineType(activity, visibility, typeof(CodeActivity));
        if (uses is not null)
            type.DefineField("Used", Library(uses).Type, FieldAttributes.Public);
        type.CreateType();
        return Save(assembly, file);
    }

    private string Save(PersistedAssemblyBuilder assembly, string file)
    {
        var path = Path.Combine(_folder, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        assembly.Save(path);
        return path;
    }
}
