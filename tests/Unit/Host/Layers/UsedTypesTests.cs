using System.ComponentModel;

namespace Masterplan.Host.Tests.Layers;

public sealed class UsedTypesTests
{
    [Theory]
    [InlineData(typeof(Stream))]
    [InlineData(typeof(GuidConverter))]
    [InlineData(typeof(Uri))]
    [InlineData(typeof(Version))]
    [InlineData(typeof(Math))]
    [InlineData(typeof(FormatException))]
    public void A_type_is_found_wherever_code_hides_it(Type hidden)
    {
        using var module = UsedTypes.Read("Masterplan.Host.Tests");
        var hiding = module.GetType(typeof(UsedTypesTests).FullName).NestedTypes
            .Single(type => type.Name == nameof(Hiding));

        UsedTypes.Of(hiding).ShouldContain(hidden.FullName);
    }

    [TypeConverter(typeof(GuidConverter))]
    private static class Hiding
    {
        public static int InSignature<T>(List<Uri[]> _) where T : Stream => 0;

        public static int InGenericArgument() => Array.Empty<Version>().Length;

        public static Func<int, Task<int>> InAsyncLambda() => async number =>
        {
            try
            {
                await Task.Yield();
                return Math.Abs(number);
            }
            catch (FormatException)
            {
                return 0;
            }
        };
    }
}
