using System.Net;
using System.Net.Sockets;

namespace Masterplan.Services;

/// <summary>Debian's PgBouncer on loopback, in front of a server's superuser.</summary>
public sealed class PgBouncerServer : IAsyncDisposable
{
    public const string IgnoresOptions = "ignore_startup_parameters = extra_float_digits,options";
    private readonly ServerProcess _process;

    private PgBouncerServer(ServerProcess process, int port) => (_process, Port) = (process, port);

    public int Port { get; }

    public string Address => $"postgres://postgres:{PostgresServer.Password}@127.0.0.1:{Port}/postgres";

    public static async Task<PgBouncerServer> StartAsync(
        PostgresServer postgres, string mode, IEnumerable<string> settings, CancellationToken cancellationToken)
    {
        var port = ServerProcess.FreePort();
        var (users, configuration) = ($"{postgres.Folder}/{port}.users", $"{postgres.Folder}/{port}.ini");
        await File.WriteAllTextAsync(users, $"\"postgres\" \"{PostgresServer.Password}\"\n", cancellationToken);
        await File.WriteAllLinesAsync(configuration,
        [
            "[databases]", $"* = host=127.0.0.1 port={postgres.Port}", "[pgbouncer]", "listen_addr = 127.0.0.1", $"listen_port = {port}",
            "unix_socket_dir =", "auth_type = scram-sha-256", $"auth_file = {users}", $"pool_mode = {mode}", .. settings,
        ], cancellationToken);
        var pooler = new PgBouncerServer(ServerProcess.Start(["/usr/sbin/pgbouncer", "-u", "postgres", configuration], "TERM"), port);
        await pooler._process.UntilAsync(pooler.IsListeningAsync, cancellationToken);
        return pooler;
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private async Task<bool> IsListeningAsync(CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, Port, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
