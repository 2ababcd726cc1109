using Masterplan.Runtime.Activities.Http;
using Masterplan.Runtime.Authoring;

namespace Masterplan.Runtime.Activities;

[Activity("Elsa", "Console", "Write a line of text to the console.")]
public sealed class WriteLine : CodeActivity
{
    public Input<string> Text { get; set; } = new("");

    protected override async ValueTask ExecuteAsync(ActivityExecutionContext context)
    {
        var text = new HttpValues(context, secrets: null).Text(Text!);
        if (context.ActivityState.ContainsKey(nameof(Text)))
            context.ActivityState[nameof(Text)] = text;
        await context.GetRequiredService<IStandardOutStreamProvider>().GetTextWriter().WriteLineAsync(text);
    }
}

public interface IStandardOutStreamProvider
{
    TextWriter GetTextWriter();
}

internal sealed class StandardOutStreamProvider : IStandardOutStreamProvider
{
    public TextWriter GetTextWriter() => Console.Out;
}
