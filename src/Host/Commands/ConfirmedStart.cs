using Masterplan.Operations.Catalog;
using Masterplan.Operations.Setup;

namespace Masterplan.Host.Commands;

/// <summary>Sends a start with the person's answer. The host decides whether that answer is enough.</summary>
internal sealed class ConfirmedStart(ParseResult parsed, CancellationToken cancellationToken)
{
    /// <summary>Returns null if there is nothing to ask. Its argument is true after the host has refused a start.</summary>
    public required Func<bool, Task<Question?>> ReadQuestion { get; init; }

    /// <summary>Null after a no. The function gets the query that sends the answer to a question.</summary>
    public async Task<T?> SendAsync<T>(Func<QueryString, Task<T>> start)
        where T : class
    {
        var mayAsk = Question.MayAsk(parsed);
        var question = mayAsk ? await ReadQuestion(false) : null;
        while (question is null || await question.AskAsync(cancellationToken))
        {
            try
            {
                return await start(question?.Plan is null ? QueryString.Empty : QueryString.Create(Answer.PlanParameter, question.Plan));
            }
            catch (CommandException refusal) when (refusal.Errors.Keys.Any(Answer.IsAbout))
            {
                var next = mayAsk ? await ReadQuestion(true) : null;
                if (question is null && next is null)
                    throw WithAdvice(refusal);

                question = Following(question, next);
            }
        }

        return null;
    }

    /// <summary>Null if the new plan has nothing to ask about.</summary>
    private static Question? Following(Question? answered, Question? next)
    {
        if (answered is null || next is null)
            return next;

        return next with { Lines = ["Nothing was started, because the plan has changed.", .. next.Lines] };
    }

    private static CommandException WithAdvice(CommandException refusal)
    {
        var losses = refusal.Errors.GetValueOrDefault(Answer.AcceptLosses.Path, []).Select(loss => $"\n- {Printable.Line(loss)}");
        return new($"Nothing was started. Add --yes to accept these losses:{string.Concat(losses)}", ExitCodes.BadInput);
    }
}
