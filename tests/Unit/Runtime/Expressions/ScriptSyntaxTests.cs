using CsCheck;
using Jint;
using Masterplan.Runtime.Definitions.Expressions;
using Masterplan.Tests.Support;

namespace Masterplan.Runtime.Tests.Expressions;

public sealed class ScriptSyntaxTests
{
    private static readonly Gen<string> Expressions = Gen.Recursive<string>((depth, inner) =>
    {
        var atoms = Gen.OneOf<string>("1", "'1'", "'<'", "null", "true", "[]", "`${2>'1'}`");
        var signs = Gen.OneOf<string>("<", ">=", "==", "!==", "+", "&&", ",", " /* > */ <= ", " // ==\n===");
        var pairs = Gen.Select(inner, signs, inner, (left, sign, right) => left + sign + right);
        return depth > 3 ? atoms : Gen.OneOf(atoms, pairs, pairs.Select(pair => $"({pair})"));
    });

    [Fact]
    public async Task Comparisons_without_dates_keep_their_results()
    {
        using var engine = new Engine();
        ScriptDates.Define(engine);

        await Expressions.HoldsAsync(300, Check, source => source);

        void Check(string source)
        {
            var rewritten = ScriptDates.WithComparisons(source, ScriptSyntax.TryParse(source)!);
            engine.Evaluate(rewritten).ToString().ShouldBe(engine.Evaluate(source).ToString());
            ScriptSyntax.VariablesOf($"{source}, variables.A").ShouldBe([new("A", VariableAccess.Read)]);
        }
    }
}
