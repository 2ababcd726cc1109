using System.Text.Json.Serialization;
using Masterplan.Activities.Workflows.Steps;
using Masterplan.Rehearsal.Cloud.Requests;
using Masterplan.Rehearsal.Cloud.Resources;

namespace Masterplan.Rehearsal.Cloud.State;

/// <summary>Callers hold <see cref="Gate"/>. <see cref="Commit"/> writes one line, so that a kill keeps all changes or none.</summary>
internal sealed class CloudState : IDisposable
{
    private const int CompactAfter = 20_000;
    private static readonly TimeSpan KeepOperations = TimeSpan.FromDays(7);

    private readonly LineFile _file;
    private readonly TimeProvider _clock;
    private readonly Dictionary<string, ITable> _tables;

    public CloudState(string path, TimeProvider clock)
    {
        _clock = clock;
        _tables = new ITable[]
        {
            SecurityGroups, AntiAffinityGroups, SshKeys, Templates, Instances, UserData, ElasticIps, Volumes, VolumeSnapshots,
            IamRoles, ApiKeys, Operations, Counters,
        }.ToDictionary(t => t.Name);
        _file = new(path);
        Replay(path);
        // A new organisation has one security group, without rules.
        if (!SecurityGroups.All.Any(g => g.Name == SecurityGroupResource.Default))
        {
            var group = new SecurityGroupRecord(Surroundings.Current.NewId(), SecurityGroupResource.Default, "Default Security Group");
            SecurityGroups.Put(group.Id, group);
        }

        Compact();
    }

    public Lock Gate { get; } = new();

    /// <summary>How often this process has changed the state.</summary>
    public long Commits { get; private set; }

    public Table<SecurityGroupRecord> SecurityGroups { get; } = new("security-group");

    public Table<AntiAffinityGroupRecord> AntiAffinityGroups { get; } = new("anti-affinity-group");

    public Table<SshKeyRecord> SshKeys { get; } = new("ssh-key");

    public Table<TemplateRecord> Templates { get; } = new("template");

    public Table<InstanceRecord> Instances { get; } = new("instance");

    /// <summary>By instance id. Kept apart from the instances, which are written often.</summary>
    public Table<string> UserData { get; } = new("user-data");

    public Table<ElasticIpRecord> ElasticIps { get; } = new("elastic-ip");

    public Table<VolumeRecord> Volumes { get; } = new("block-storage");

    public Table<VolumeSnapshotRecord> VolumeSnapshots { get; } = new("block-storage-snapshot");

    public Table<IamRoleRecord> IamRoles { get; } = new("iam-role");

    public Table<ApiKeyRecord> ApiKeys { get; } = new("api-key");

    public Table<OperationRecord> Operations { get; } = new("operation");

    public Table<long> Counters { get; } = new("counter");

    public long Increment(string counter)
    {
        var count = Counters.Find(counter) + 1;
        Counters.Put(counter, count);
        return count;
    }

    /// <summary>The instance that the body names, in the call's zone.</summary>
    public InstanceRecord InstanceOf(Call call) =>
        Instances.Find(call.Body.RequiredId("instance")) is { } found && call.Sees(found.Zone) ? found
            : throw Refusal.NotFound("Instance");

    /// <summary>Changes the instance of an attach or detach.</summary>
    public void ChangeInstance(OperationRecord operation, Func<InstanceRecord, InstanceRecord> change)
    {
        var instance = Instances.Find(operation.Other!.Value) ?? throw Refusal.NotFound("Instance");
        Instances.Put(instance.Id, change(instance));
    }

    public void Commit()
    {
        List<JournalEntry> changes = [.. _tables.Values.SelectMany(t => t.Changes)];
        if (changes.Count == 0)
            return;
        Commits++;
        _file.Append(JsonSerializer.SerializeToUtf8Bytes(changes, StateJson.Options));
        foreach (var table in _tables.Values)
            table.Changes.Clear();
        if (_file.Count > CompactAfter + _tables.Values.Sum(t => t.Count))
            Compact();
    }

    public void Dispose() => _file.Dispose();

    private void Replay(string path)
    {
        foreach (var (index, line) in _file.Lines.Index())
        {
            try
            {
                foreach (var entry in JsonSerializer.Deserialize<List<JournalEntry>>(line.Span, StateJson.Options)!)
                    _tables[entry.Table].Replay(entry);
            }
            catch (Exception e) when (e is JsonException or KeyNotFoundException)
            {
                _file.Dispose();
                throw Unreadable(path, index, e);
            }
        }
    }

    public static InvalidOperationException Unreadable(string path, int index, Exception cause) =>
        new($"Line {index + 1} of '{path}' is not readable: {cause.Message} Delete its folder to begin a new rehearsal.", cause);

    private void Compact()
    {
        var old = _clock.GetUtcNow() - KeepOperations;
        foreach (var operation in Operations.All.Where(o => !o.IsPending && o.Due < old).ToList())
            Operations.Remove(operation.Id);
        _file.Replace(_tables.Values.SelectMany(t => t.Dump())
            .Select(e => JsonSerializer.SerializeToUtf8Bytes<JournalEntry[]>([e], StateJson.Options)));
    }
}

internal static class StateJson
{
    internal static JsonSerializerOptions Options { get; } = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        WriteIndented = false,
    };
}

internal sealed class Table<T>(string name) : ITable
{
    private readonly OrderedDictionary<string, T> _records = [];

    public string Name => name;

    public List<JournalEntry> Changes { get; } = [];

    public int Count => _records.Count;

    public IEnumerable<T> All => _records.Values;

    public IEnumerable<string> Keys => _records.Keys;

    public T? Find(string key) => _records.GetValueOrDefault(key);

    public T? Find(Guid key) => Find(Key(key));

    public void Put(Guid key, T record) => Put(Key(key), record);

    public void Put(string key, T record)
    {
        _records[key] = record;
        Changes.Add(Entry(key, record));
    }

    public void Remove(Guid key) => Remove(Key(key));

    public void Remove(string key)
    {
        if (_records.Remove(key))
            Changes.Add(new(name, key, null));
    }

    void ITable.Replay(JournalEntry entry)
    {
        if (entry.Value is { } value)
            _records[entry.Key] = value.Deserialize<T>(StateJson.Options)!;
        else
            _records.Remove(entry.Key);
    }

    IEnumerable<JournalEntry> ITable.Dump() => _records.Select(r => Entry(r.Key, r.Value));

    private static string Key(Guid key) => key.ToString("D");

    private JournalEntry Entry(string key, T record) => new(name, key, JsonSerializer.SerializeToElement(record, StateJson.Options));
}

internal interface ITable
{
    string Name { get; }

    int Count { get; }

    void Replay(JournalEntry entry);

    List<JournalEntry> Changes { get; }

    IEnumerable<JournalEntry> Dump();
}

/// <summary>Without a value, the record was deleted.</summary>
internal sealed record JournalEntry(string Table, string Key, JsonElement? Value);
