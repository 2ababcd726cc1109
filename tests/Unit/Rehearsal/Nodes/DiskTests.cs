using Masterplan.Rehearsal.Nodes.Disks;

namespace Masterplan.Rehearsal.Tests.Nodes;

public sealed class DiskTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("masterplan-disk-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Files_links_and_empty_folders_survive_restarts_and_a_torn_write()
    {
        using (var disk = new Disk(_folder.FullName))
        {
            disk.WriteText("/staging/etcd/member/db", "data", "0600");
            disk.Move("/staging/etcd", "/var/etcd");
            disk.SetEntry("/var", entry => entry with { Mode = "0700" });
            disk.MakeLink("/opt/data", "../var/etcd");
        }

        File.AppendAllText(_folder.GetFiles().Single().FullName, """[{"Path":"/var/etcd","Ent""");
        new Disk(_folder.FullName).Dispose();

        using var again = new Disk(_folder.FullName);
        (again.ReadText("/opt/data/member/db"), again.Entry("/var/etcd/member/db").Mode, again.Entry("/var").Mode).ShouldBe(("data", "0600", "0700"));
        again.List("/").ShouldBe(["opt", "staging", "var"]);
        again.List("/staging/").ShouldBeEmpty();
    }

    [Fact]
    public void Deleting_a_link_keeps_its_target()
    {
        using var disk = new Disk(_folder.FullName);
        disk.WriteText("/a/file", "kept");
        disk.MakeLink("/b", "/a");
        disk.Delete("/b").ShouldBeTrue();
        (disk.ReadText("/a/file"), disk.Exists("/b/file")).ShouldBe(("kept", false));
    }

    [Fact]
    public void Files_and_folders_do_not_replace_each_other()
    {
        using var disk = new Disk(_folder.FullName);
        disk.WriteText("/a/file", "kept");
        Should.Throw<IOException>(() => disk.WriteText("/a", ""));
        Should.Throw<IOException>(() => disk.WriteText("/a/file/b/c", ""));
        Should.Throw<IOException>(() => disk.MakeFolder("/a/file"));
    }

    [Fact]
    public void Overwritten_content_leaves_the_journal()
    {
        using var disk = new Disk(_folder.FullName);
        for (var backup = 0; backup < 20; backup++)
            disk.Write("/snapshot", new byte[1 << 20]);
        _folder.GetFiles().Single().Length.ShouldBeLessThan(8 << 20);
    }
}
