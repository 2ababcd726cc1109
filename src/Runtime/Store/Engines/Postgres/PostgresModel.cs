using Masterplan.Runtime.Authoring.State;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Masterplan.Runtime.Store.Engines.Postgres;

/// <summary>Names are in lower case, so that both databases accept the same statements. Texts sort by byte, as in SQLite.</summary>
internal sealed class PostgresModel(ModelCustomizerDependencies dependencies) : RelationalModelCustomizer(dependencies)
{
    /// <summary>The lower bits of a journal position count entries, the higher ones are the transaction's number.</summary>
    public const int LineBits = 22;

    public const string Position = "Position";

    public override void Customize(ModelBuilder modelBuilder, DbContext context)
    {
        base.Customize(modelBuilder, context);
        if (context is RuntimeDbContext)
            AddPositions(modelBuilder);
        foreach (var entity in modelBuilder.Model.GetEntityTypes())
        {
            entity.SetTableName(Lower(entity.GetTableName()!));
            foreach (var property in entity.GetProperties())
            {
                property.SetColumnName(Lower(property.GetColumnName()));
                if (property.ClrType == typeof(string))
                    property.SetCollation("C");
            }

            foreach (var index in entity.GetIndexes())
            {
                index.SetDatabaseName(Lower(index.GetDatabaseName()!));
                var filter = Lower((index.GetFilter() ?? "").Replace("\"", "", StringComparison.Ordinal));
                index.SetFilter(filter.Length == 0 ? null
                    : filter.Replace("elsa.httpendpoint", "Elsa.HttpEndpoint", StringComparison.Ordinal));
            }
        }
    }

    private static void AddPositions(ModelBuilder modelBuilder)
    {
        modelBuilder.HasSequence<long>("journal_lines");
        modelBuilder.HasSequence<long>("definition_changes");
        modelBuilder.Entity<JournalEntry>(table =>
        {
            table.Property<long>(Position).HasDefaultValueSql(
                $"(pg_current_xact_id()::text::bigint << {LineBits}) | (nextval('journal_lines') & {(1 << LineBits) - 1})");
            table.HasIndex(Position);
        });
        modelBuilder.HasDbFunction(() => RuntimeDbContext.JsonNumber(default!, default!)).HasName("json_number").IsBuiltIn(false);
    }

#pragma warning disable CA1308 // PostgreSQL folds names to lower case.
    private static string Lower(string name) => name.ToLowerInvariant();
#pragma warning restore CA1308
}
