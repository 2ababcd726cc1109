using Masterplan.Activities.Workflows.Steps;
using Masterplan.Operations.Access;
using Masterplan.Operations.Setup;
using Masterplan.Server.Composition;
using Microsoft.Extensions.DependencyInjection;

namespace Masterplan.Host.Tests.Operations.Access;

public sealed class AccountsTests : IAsyncDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly ServiceProvider services;

    public AccountsTests()
    {
        services = new ServiceCollection().AddStores(new DataFolder(folder.Path), StoreSettings.Embedded).BuildServiceProvider();
        services.GetRequiredService<Runtime.Store.ISharedStore>().Open();
    }

    private Accounts Accounts => services.GetRequiredService<Accounts>();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Neither_passwords_nor_keys_are_kept_and_only_the_owner_reads_the_database()
    {
        await Accounts.AddUserAsync("ada", AccessRole.Admin, "analytical engine");
        var key = await Accounts.AddKeyAsync("robot", AccessRole.Viewer);
        foreach (var file in Directory.GetFiles(folder.Path))
        {
            var text = System.Text.Encoding.Latin1.GetString(await File.ReadAllBytesAsync(file, Token));
            text.ShouldNotContain("analytical engine");
            text.ShouldNotContain(key);
            File.GetUnixFileMode(file).ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite, file);
        }
    }

    [Fact]
    public async Task A_password_counts_for_its_user_alone_until_it_is_changed()
    {
        await Accounts.AddUserAsync("ada", AccessRole.Admin, "analytical engine");
        Accounts.Verify("ADA", "analytical engine").ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);
        Accounts.Verify("ada", "difference engine").ShouldBeNull();
        Accounts.Verify("bob", "analytical engine").ShouldBeNull();
        (await Accounts.SetPasswordAsync("Ada", "difference engine")).ShouldBeTrue();
        Accounts.Verify("ada", "difference engine").ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);
        Accounts.Verify("ada", "analytical engine").ShouldBeNull();
        (await Accounts.SetPasswordAsync("bob", "difference engine")).ShouldBeFalse();
    }

    [Theory]
    [InlineData("", "long enough")]
    [InlineData("ada", "short")]
    public async Task A_user_without_a_name_or_with_a_short_password_is_refused(string name, string password)
    {
        await Should.ThrowAsync<ConfigurationException>(() => Accounts.AddUserAsync(name, AccessRole.Viewer, password));
        Accounts.List.Users.ShouldBeEmpty();
    }

    [Fact]
    public async Task Somebody_who_takes_the_name_of_another_does_not_share_a_session_with_them()
    {
        var other = Principals.Of((await Accounts.SignInAsync("ada@example.org", "2", AccessRole.Viewer)).ShouldNotBeNull(), "test");
        var ada = Principals.Of((await Accounts.SignInAsync("ada@example.org", "1", AccessRole.Admin)).ShouldNotBeNull(), "test");
        other.User(Accounts.List).ShouldBeNull();
        ada.User(Accounts.List).ShouldNotBeNull().Role.ShouldBe(AccessRole.Admin);
    }

    [Fact]
    public async Task The_first_admin_gets_a_password_once()
    {
        var password = (await Accounts.EnsureAdminAsync()).ShouldNotBeNull();
        Accounts.Verify(Accounts.FirstAdmin, password).ShouldNotBeNull();
        (await Accounts.EnsureAdminAsync()).ShouldBeNull();
    }

    [Fact]
    public async Task Of_200_changes_at_once_none_is_lost_and_of_two_keys_of_one_name_one_is_refused()
    {
        var keys = await Task.WhenAll(Enumerable.Range(0, 200).Select(number => Task.Run(
            async () =>
            {
                try
                {
                    return await Accounts.AddKeyAsync($"key-{number / 2}", AccessRole.Viewer);
                }
                catch (ConfigurationException)
                {
                    return null;
                }
            },
            Token)));
        var made = keys.OfType<string>().ToList();
        made.Count.ShouldBe(100);
        made.ShouldAllBe(key => Accounts.FindKey(key) != null);
        (await Task.WhenAll(Enumerable.Range(0, 100).Select(number => Task.Run(() => Accounts.RemoveKeyAsync($"key-{number}"), Token)))).ShouldAllBe(removed => removed);
        Accounts.List.Keys.ShouldBeEmpty();
    }

    public async ValueTask DisposeAsync()
    {
        await services.DisposeAsync();
        folder.Dispose();
    }
}
