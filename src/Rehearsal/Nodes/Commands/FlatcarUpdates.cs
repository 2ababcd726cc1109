using Masterplan.Activities.Nodes.Connections;
using Masterplan.Activities.Nodes.Reboots;
using Masterplan.Rehearsal.Nodes.Disks;
using static Masterplan.Rehearsal.Nodes.Commands.CommandTable;

namespace Masterplan.Rehearsal.Nodes.Commands;

/// <summary>A node's version of Flatcar, and the one on its passive partition.</summary>
internal sealed class FlatcarUpdates(Disk disk)
{
    public const string UsualVersion = "4757.2.1";

    /// <summary>While this file exists, the node does not reach Flatcar's server.</summary>
    public const string Offline = "/run/update_engine/offline";

    private const string Config = "/etc/flatcar/update.conf";
    private const string Downloading = "/run/update_engine/downloading";
    private const string Release = "/etc/os-release";
    private const string Passive = "/var/lib/update_engine/passive";
    private const string Reported = "/run/update_engine/version";

    public string Running => Read(Release)?.Split("VERSION_ID=")[^1].Split('\n')[0] ?? UsualVersion;

    public string AfterReboot => Read(Passive) ?? Running;

    public bool IsDisabled => Read(Config)?.Contains("SERVER=", StringComparison.Ordinal) == true;

    internal static string NameOf(string version) => $"Flatcar Container Linux by Kinvolk {version} (Oklo)";

    /// <summary>The channel has a new version. False if the node does not follow it.</summary>
    public bool Announce()
    {
        if (IsDisabled)
            return false;

        BeginDownload();
        return FinishDownload();
    }

    public void BeginDownload()
    {
        var running = Version.Parse(Running);
        disk.WriteText(Downloading, $"{running.Major}.{running.Minor}.{running.Build + 1}");
    }

    /// <summary>False if there is none.</summary>
    public bool FinishDownload()
    {
        if (Read(Downloading) is not { } version)
            return false;

        disk.Delete(Downloading);
        Stage(version);
        return true;
    }

    internal void Boot(string version)
    {
        disk.WriteText(Release, $"ID=flatcar\nVERSION_ID={version}\nPRETTY_NAME=\"{NameOf(version)}\"\n");
        disk.Delete(Passive);
    }

    internal CommandResult Update(Invocation invocation)
    {
        if (invocation.Arguments is not ["--to-version", var version, "--disable-afterwards", ..] || !Version.TryParse(version, out _))
            return Fail(1, "flatcar-update: a simulated node knows only '--to-version VERSION --disable-afterwards'");
        if (disk.Exists(Reported))
            return Fail(1, "flatcar-update: another update waits for a reboot");
        if (disk.Exists(Offline))
        {
            disk.WriteText(Config, $"{Read(Config)}SERVER=http://localhost:19190/update\n");
            return Fail(1, "curl: (7) Failed to connect to the update server");
        }

        if (!FinishDownload())
            Stage(version);
        return Ok();
    }

    /// <summary>A reset leaves the passive partition as the next one to boot.</summary>
    internal CommandResult Client(Invocation invocation)
    {
        if (Read(Downloading) is { } coming)
            return Ok($"CURRENT_OP=UPDATE_STATUS_DOWNLOADING\nNEW_VERSION={coming}\n");
        if (invocation.Has("-reset_status"))
            disk.Delete(Reported);
        return Read(Reported) is { } version
            ? Ok($"CURRENT_OP=UPDATE_STATUS_UPDATED_NEED_REBOOT\nNEW_VERSION={version}\n")
            : Ok("CURRENT_OP=UPDATE_STATUS_IDLE\nNEW_VERSION=0.0.0\n");
    }

    private void Stage(string version)
    {
        disk.WriteText(Passive, version);
        disk.WriteText(Reported, version);
        disk.WriteText(RebootNode.Flag, "");
    }

    private string? Read(string path) => disk.Read(path) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;
}
