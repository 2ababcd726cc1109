using Masterplan.Activities.Nodes.Connections;
using Masterplan.Rehearsal.Nodes.Disks;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

internal sealed class FileCommands(Disk disk, Artifacts artifacts)
{
    public void AddTo(Dictionary<string, Func<Invocation, Task<CommandResult>>> programs)
    {
        Add("cat", i => Each(i, "cat", disk.ReadText));
        Add("sha512sum", i => Each(i, "sha512sum", HashLine));
        Add("tail", i => i.Arguments is ["-n", "1", var file]
            ? Each(i with { Arguments = [file] }, "tail", path => disk.ReadText(path)?.TrimEnd('\n').Split('\n')[^1])
            : Fail(1, "tail: a simulated node knows only 'tail -n 1 FILE'"));
        Add("ls", List);
        Add("find", Find);
        Add("test", Test);
        Add("rm", Remove);
        Add("mkdir", MakeFolders);
        Add("rmdir", RemoveFolder);
        Add("mv", i => i.Has("-n") ? MoveWithoutReplacing(i) : Pair(i, disk.Move));
        Add("cp", i => Pair(i, Copy));
        Add("touch", i => Do(i.Operands, p => disk.Write(p, disk.Read(p) ?? [], disk.Entry(p).Mode, disk.Entry(p).Owner)));
        Add("tar", Unpack);

        void Add(string name, Func<Invocation, CommandResult> run) => programs[name] = i => Task.FromResult(run(i));
    }

    private static CommandResult Each(Invocation invocation, string program, Func<string, string?> read)
    {
        var output = new StringBuilder();
        var errors = new StringBuilder();
        foreach (var path in invocation.Operands)
            if (read(path) is { } text)
                output.Append(text);
            else
                errors.Append($"{program}: {path}: No such file or directory\n");
        return new CommandResult(errors.Length > 0 ? 1 : 0, output.ToString(), errors.ToString());
    }

    private static CommandResult Do(IEnumerable<string> paths, Action<string> act)
    {
        foreach (var path in paths)
            act(path);
        return Ok();
    }

    private string? HashLine(string path) =>
        disk.Read(path) is { } bytes ? $"{disk.Entry(path).Sha512 ?? Convert.ToHexStringLower(SHA512.HashData(bytes))}  {path}\n" : null;

    private CommandResult MoveWithoutReplacing(Invocation invocation)
    {
        if (invocation.Operands.ToArray() is not [.. var files, var folder] || !disk.IsFolder(folder))
            return Fail(1, "mv: a simulated node knows -n only with a folder as the target");

        foreach (var file in files)
        {
            var target = $"{folder}/{Path.GetFileName(file)}";
            if (disk.Exists(file) && !disk.Exists(target))
                disk.Move(file, target);
        }

        return Ok();
    }

    private CommandResult Pair(Invocation invocation, Action<string, string> act)
    {
        if (invocation.Operands.ToList() is not [var from, var to])
            return Fail(1, "missing file operand");
        act(from, disk.IsFolder(to) ? $"{to.TrimEnd('/')}/{Path.GetFileName(from)}" : to);
        return Ok();
    }

    private void Copy(string from, string to)
    {
        var content = disk.Read(from) ?? throw new IOException($"cannot stat '{from}': No such file or directory");
        disk.Write(to, content, disk.Entry(from).Mode, disk.Entry(from).Owner, disk.Entry(from).Sha512);
    }

    private CommandResult List(Invocation invocation)
    {
        var path = invocation.Operands.FirstOrDefault("/");
        if (!disk.Exists(path))
            return Fail(2, $"ls: cannot access '{path}': No such file or directory");
        var names = disk.IsFolder(path) ? disk.List(path).Where(n => n[0] != '.') : [path];
        return Ok(string.Concat(names.Select(n => n + "\n")));
    }

    private CommandResult Find(Invocation invocation) => invocation.Arguments is ["-H", .. var folders, "-maxdepth", "1"]
        ? Each(invocation with { Arguments = folders }, "find",
            path => disk.Exists(path) ? $"{path}\n{string.Concat(disk.List(path).Select(name => $"{path}/{name}\n"))}" : null)
        : Fail(1, "find: a simulated node knows only 'find -H FOLDERS -maxdepth 1'");

    private CommandResult Test(Invocation invocation)
    {
        var holds = invocation.Arguments switch
        {
            ["-e", var path] => disk.Exists(path),
            ["-x", var path] => disk.IsFile(path) && disk.Entry(path).IsExecutable(),
            _ => false,
        };
        return holds ? Ok() : new CommandResult(1, "", "");
    }

    private CommandResult RemoveFolder(Invocation invocation) => invocation.Arguments switch
    {
        [var path] when !disk.IsFolder(path) => Fail(1, $"rmdir: failed to remove '{path}': Not a directory"),
        [var path] when disk.List(path).Count > 0 => Fail(1, $"rmdir: failed to remove '{path}': Directory not empty"),
        [_] => Do(invocation.Operands, path => disk.Delete(path)),
        _ => Fail(1, "rmdir: a simulated node knows only 'rmdir FOLDER'"),
    };

    private CommandResult Remove(Invocation invocation)
    {
        var options = string.Concat(invocation.Arguments.Where(a => a.StartsWith('-')));
        foreach (var path in invocation.Operands)
        {
            if (disk.IsFolder(path) && disk.ReadLink(path) is null && !options.Contains('r', StringComparison.OrdinalIgnoreCase))
                return Fail(1, $"rm: cannot remove '{path}': Is a directory");
            if (!disk.Delete(path) && !options.Contains('f', StringComparison.Ordinal))
                return Fail(1, $"rm: cannot remove '{path}': No such file or directory");
        }

        return Ok();
    }

    private CommandResult MakeFolders(Invocation invocation)
    {
        var mode = invocation.Arguments.SkipWhile(a => a != "-m").Skip(1).FirstOrDefault("0755");
        return Do(invocation.Operands.Where(o => o.StartsWith('/')), path => disk.MakeFolder(path, mode));
    }

    private CommandResult Unpack(Invocation invocation)
    {
        if (invocation.Arguments is not ["-xzf", var archive, "-C", var folder, .. var rest])
            return Fail(2, "tar: a simulated node knows only 'tar -xzf ARCHIVE -C FOLDER'");
        var strips = rest is ["--strip-components=1", ..];
        return artifacts.Unpack(archive, folder.TrimEnd('/'), strips, strips ? rest[1..] : rest) is { } fault ? Fail(2, fault) : Ok();
    }
}
