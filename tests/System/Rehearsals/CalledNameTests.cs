using Masterplan.Rehearsals.Harness;
using Masterplan.Tests.Support;

namespace Masterplan.Rehearsals;

/// <summary>A read-only copy of the program, laid out as a built checkout, in the hands of a user who is not root.</summary>
public sealed class CalledNameTests(CalledNameTests.Checkout checkout) : IClassFixture<CalledNameTests.Checkout>
{
    private UserShell User => checkout.User;

    [Fact]
    [Trait("Length", "long")]
    public async Task The_next_line_works_when_pasted_and_never_reaches_the_default_cluster()
    {
        try
        {
            var built = await User.RunAsync("'./my link' bootstrap demo --spec small.yaml --speed 200 --data \"it's data\"");
            var next = UserShell.NextOf(built);
            next.ShouldContain("$('./my link' kubeconfig demo --path --data ");
            (await User.RunAsync(next)).ShouldContain("demo-worker-1");

            await User.RunAsync("mkdir -p .kube; mp kubeconfig demo --data \"it's data\" >.kube/config; kubectl get nodes");
            var elsewhere = await User.TryAsync($"cd /; {next}");
            elsewhere.Code.ShouldNotBe(0);
            elsewhere.Output.ShouldBeEmpty();
        }
        finally
        {
            await User.RunAsync("mp rehearsal stop --data \"it's data\"");
        }
    }

    [Theory]
    [InlineData("mp", "mp")]
    [InlineData("wrapper", "wrapper")]
    [InlineData("MASTERPLAN_CALLED_AS='./lab\trun\tmy lab' mp", "./lab run 'my lab'")]
    [InlineData("'./my checkout/masterplan'", "'./my checkout/masterplan'")]
    [InlineData("cd 'my checkout'; sh masterplan", "./masterplan")]
    public async Task Errors_and_help_use_the_name_that_was_typed(string call, string name)
    {
        (await User.TryAsync($"{call} --unknown")).Errors.ShouldContain($"`{name} --help` lists the commands");
        (await User.RunAsync($"{call} status --help")).ShouldContain($"  {name} status [<name>]");
    }

    [Fact]
    public async Task A_hint_of_the_library_under_dotnet_can_be_pasted()
    {
        var refusal = await User.TryAsync("\"$DOTNET_ROOT/dotnet\" 'my checkout/.build/masterplan/masterplan.dll' --unknown");
        (await User.RunAsync(refusal.Errors.Split('`')[1])).ShouldContain("bootstrap");
    }

    [Fact]
    public async Task A_command_in_the_text_of_a_user_stays_as_it_was_written()
    {
        var refusal = await User.TryAsync("mp schedules pause 'Next: `masterplan runs`'");
        refusal.Errors.ShouldContain("'Next: `masterplan runs`'");
    }

    [Fact]
    public async Task Bash_completes_the_name_that_was_typed_from_any_folder() => (await User.RunAsync("""
        source <('./my link' completion bash); cd /; complete -p 'my link' >/dev/null
        COMP_WORDS=("'./my link'" boot) COMP_CWORD=1 COMP_LINE="'./my link' boot" COMP_POINT=16
        _masterplan; echo "${COMPREPLY[@]}"
        """)).Trim().ShouldBe("bootstrap");

    [Fact]
    public async Task A_missing_home_does_not_move_the_data_into_the_working_folder()
    {
        var refusal = await User.TryAsync("mkdir work; cd work; HOME='/nonexistent/home' mp status");
        refusal.Code.ShouldNotBe(0);
        refusal.Errors.ShouldContain("/nonexistent");
        Directory.GetFileSystemEntries($"{User.Home}/work").ShouldBeEmpty();
    }

    public sealed class Checkout : IAsyncLifetime
    {
        public UserShell User { get; } = new();

        public async ValueTask InitializeAsync() => await UserShell.AdministerAsync("""
            cd "$1"
            mkdir -p 'my checkout/.build/masterplan'
            tar -C "$2" --exclude=./studio -c . | tar -C 'my checkout/.build/masterplan' -x
            cp "$3" 'my checkout/'
            touch 'my checkout/.build/masterplan.stamp'
            chmod -R a+rX,a-w 'my checkout'
            ln -s 'my checkout/.build/masterplan/masterplan' 'my link'
            ln -s '../my link' bin/mp
            ln -s '../my checkout/masterplan' bin/wrapper
            """, User.Home, Path.GetDirectoryName(ProgramUnderTest.Path)!, Repository.PathOf("masterplan"));

        public ValueTask DisposeAsync()
        {
            User.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
