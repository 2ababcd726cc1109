using DbUp.Engine.Transactions;
using DbUp.Sqlite.Helpers;

namespace Masterplan.Runtime.Store.Engines.Postgres;

/// <summary>Lets DbUp work in an open transaction. Its own manager for PostgreSQL would open another connection.</summary>
internal sealed class LentConnection(DbConnection connection) : DatabaseConnectionManager(_ => new SharedConnection(connection))
{
    /// <summary>Npgsql splits statements itself.</summary>
    public override IEnumerable<string> SplitScriptIntoCommands(string scriptContents) => [scriptContents];
}
