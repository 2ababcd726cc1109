using Masterplan.Runtime.Store;
using Masterplan.Runtime.Store.Engines.Postgres;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Masterplan.Runtime.Tests.Store;

public sealed class StoreAvailabilityTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly PostgresEngine _engine = new("Host=db");
    private readonly Lines _log = [];

    [Fact]
    public void Readers_the_writer_and_requests_together_log_a_cause_once()
    {
        var availability = new StoreAvailability(_engine, _time, _log);
        for (var second = 0; second < 600; second++)
        {
            availability.Lost(_engine.Translate(new NpgsqlException("x", new EndOfStreamException())));
            availability.CannotRead(_engine.Translate(new TimeoutException()));
            availability.Explain(new NpgsqlException("x", new IOException($"Attempt {second}")));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        availability.Explain(new PostgresException("too many", "FATAL", "FATAL", PostgresErrorCodes.TooManyConnections));

        _log.Count.ShouldBe(2);
        _log[0].ShouldContain("does not answer");
        _log[1].ShouldContain("no free connection");
    }

    [Fact]
    public void A_database_that_keeps_coming_and_going_is_logged_once_a_minute()
    {
        var availability = new StoreAvailability(_engine, _time, _log);
        for (var second = 0; second < 180; second++)
        {
            availability.Lost(_engine.Translate(new TimeoutException()));
            availability.Regained();
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        _log.Select(line => line.Contains("does not answer")).ShouldBe([true, false, true, false, true, false]);
    }

    private sealed class Lines : List<string>, ILogger<StoreAvailability>
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
