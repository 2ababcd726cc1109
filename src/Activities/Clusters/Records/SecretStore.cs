using Masterplan.Activities.Workflows.Steps;
using Microsoft.AspNetCore.DataProtection;

namespace Masterplan.Activities.Clusters.Records;

/// <summary>The key ring is kept elsewhere, so a copy of the database reveals nothing.</summary>
internal sealed class SecretStore(IDbContextFactory<ClusterDatabase> databases, IDataProtector protector) : ISecretStore
{
    /// <summary>Those of the same database.</summary>
    internal UpgradeRecords Upgrades => new(new(databases), this);

    public byte[]? Read(string name)
    {
        using var database = databases.CreateDbContext();
        return RecordQueries.Of(database).Secret(database, name) is { } row ? Unprotect(row) : null;
    }

    public IReadOnlyList<string> List(string prefix)
    {
        using var database = databases.CreateDbContext();
        return [.. RecordQueries.Of(database).SecretNames(database, prefix)];
    }

    public void Write(string name, ReadOnlySpan<byte> content)
    {
        var encrypted = protector.Protect(content.ToArray());
        using var database = databases.CreateDbContext();
        database.Database.ExecuteSql(
            $"INSERT INTO Secrets (Name, Content) VALUES ({name}, {encrypted}) ON CONFLICT (Name) DO UPDATE SET Content=excluded.Content");
        FollowReplacement(name, encrypted);
    }

    public byte[] ReadOrAdd(string name, Func<byte[]> create)
    {
        if (Read(name) is { } known)
            return known;
        var encrypted = protector.Protect(create());
        using var database = databases.CreateDbContext();
        database.Database.ExecuteSql($"INSERT INTO Secrets (Name, Content) VALUES ({name}, {encrypted}) ON CONFLICT (Name) DO NOTHING");
        FollowReplacement(name, encrypted);
        return Read(name) ?? throw new SecretException($"The secret '{name}' was removed while it was created. Run the command again.");
    }

    public void DeleteAll(string prefix)
    {
        var name = prefix.TrimEnd('/');
        var below = name + "/";
        using var database = databases.CreateDbContext();
        database.Secrets.Where(row => row.Name == name || row.Name.StartsWith(below)).ExecuteDelete();
    }

    /// <summary>Leaves a secret as it is if it is damaged, or if somebody writes it meanwhile.</summary>
    internal void TryEncryptAgain(string name)
    {
        using var database = databases.CreateDbContext();
        if (RecordQueries.Of(database).Secret(database, name) is not { Content: var before })
            return;

        try
        {
            var after = protector.Protect(protector.Unprotect(before));
            database.Database.ExecuteSql($"UPDATE Secrets SET Content = {after} WHERE Name = {name} AND Content = {before}");
        }
        catch (CryptographicException)
        {
            // One damaged secret must not keep the others under the old key.
        }
    }

    /// <summary>A replacement of the key ring may have passed this name between its encryption and its write.</summary>
    private void FollowReplacement(string name, byte[] written)
    {
        if (protector is IKnowsItsKey ring && !ring.IsCurrent(written))
            TryEncryptAgain(name);
    }

    private byte[] Unprotect(SecretRow row)
    {
        try
        {
            return protector.Unprotect(row.Content);
        }
        catch (CryptographicException exception)
        {
            throw new SecretException($"The secret '{row.Name}' could not be decrypted: {exception.Message} This "
                + "host's key ring (MASTERPLAN_KEYS) is missing, or is not the one that belongs to this database. Restore it.", exception);
        }
    }
}

/// <summary>Names are paths, as in clusters/demo/ssh.</summary>
internal interface ISecretStore
{
    byte[]? Read(string name);

    IReadOnlyList<string> List(string prefix);

    void Write(string name, ReadOnlySpan<byte> content);

    /// <summary>All hosts get the same secret, even if they create it at the same time.</summary>
    byte[] ReadOrAdd(string name, Func<byte[]> create);

    /// <summary>Deletes the secret of that name and those below it.</summary>
    void DeleteAll(string prefix);
}

/// <summary>A protector whose key can be replaced.</summary>
internal interface IKnowsItsKey
{
    bool IsCurrent(byte[] ciphertext);
}

internal sealed class SecretException(string message, Exception? inner = null)
    : MasterplanException(message, isTransient: false, inner, exitCode: 8)
{
    private protected override Cause UsualCause => new Cause.SecretUnreadable();
}
