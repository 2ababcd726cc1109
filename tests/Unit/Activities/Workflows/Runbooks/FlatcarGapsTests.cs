using Masterplan.Activities.Nodes.Programs;
using Masterplan.Activities.Workflows.Runbooks;

namespace Masterplan.Activities.Tests.Workflows.Runbooks;

public sealed class FlatcarGapsTests
{
    [Theory]
    [InlineData("echo >/dev/tcp/db/5432", "/dev/tcp")]
    [InlineData("exec 3<>\"/dev/udp/$1/53\"", "/dev/udp")]
    [InlineData("timeout 2 bash -c \": </dev/tcp/${input:Host}/22\"", "/dev/tcp")]
    [InlineData("(echo hi > /dev/tcp/a/1) 2>/dev/null && echo up", "/dev/tcp")]
    [InlineData("python3 -c 'print(1)'", "python3")]
    [InlineData("/usr/bin/python3.12 x.py", "python3.12")]
    [InlineData("sudo -u root DEBIAN_FRONTEND=noninteractive apt-get install -y jq", "apt-get")]
    [InlineData("A=1 env -u B C=2 nice -n 5 perl -e 1", "perl")]
    [InlineData("cat x | python -m json.tool || yum install x; dnf x &", "python yum dnf")]
    [InlineData("echo \"now $(python -V) and `perl -v`\"", "python perl")]
    [InlineData("if ! rpm -q x; then\n  yum \\\n install x\nfi", "rpm yum")]
    [InlineData("for f in *; do python \"$f\"; done; while read -r a; do :; done < <(perl x)", "python perl")]
    [InlineData("case $1 in\n  apt|yum) perl x ;;\n  (python) : ;;\nesac\nruby x", "perl ruby")]
    [InlineData("clean() { apt clean; }\nclean", "apt")]
    [InlineData("kubectl get nodes; killall x", "kubectl killall")]
    [InlineData("jq . x; git pull; rsync a b; wget x; nc -z a 1; tcpdump; vim; toolbox; docker ps; strace ls; unzip x; lsof", "")]
    [InlineData("echo python apt /dev/tcp/a/1; grep -r 'perl; yum' /dev/tcp/x; pkill -f python", "")]
    [InlineData("# apt install python\necho a # ; perl", "")]
    [InlineData("cat <<END\napt install x\nEND", "")]
    [InlineData("docker run --rm python python -V; toolbox dnf install x; crictl exec 1 sh -c 'apt update'", "")]
    [InlineData("nsenter -t 7 -m -n python x; chroot /x apt update; ssh a python", "")]
    [InlineData("python=3; list=(apt\n yum); declare -a more=(perl); for go in make; do echo $((make * (go + 1))); done", "")]
    [InlineData("service() { systemctl \"$@\"; }; function make { :; }; service x; make", "")]
    [InlineData("if command -v python3; then python3 x; fi; which apt && apt update", "")]
    [InlineData("curl -o /opt/bin/yq x; yq .; /opt/python/bin/python x; ./make; helm list", "")]
    [InlineData("sudo -u node id; timeout 5 sleep 1; xargs -I node echo node", "")]
    public void A_command_gets_a_warning_for_each_thing_that_flatcar_lacks(string command, string lacking)
    {
        var warnings = FlatcarGaps.WarningsFor(command, files: ["/opt/bin/helm", "/etc/kubectl"]);

        string.Join(' ', warnings.Select(warning => warning.Split(' ')[3].TrimEnd(','))).ShouldBe(lacking);
    }

    [Fact]
    public void No_program_of_flatcar_in_the_table_gets_a_warning()
    {
        var ofFlatcar = NodePrograms.All.Where(program => program.Package is not null);

        FlatcarGaps.WarningsFor(string.Join('\n', ofFlatcar.Select(program => program.Name)), []).ShouldBeEmpty();
    }

    [Fact]
    public void Any_text_is_read_to_its_end_and_quoted_text_is_never_a_command()
    {
        string[] pieces =
        [
            " ", "\n", ";", ";;", "&", "|", "(", ")", "((", "$(", "$((", "${", "}", "{", "`", "'", "$'", "\"", "\\", "#", "#!", "<", "<<", "<<<",
            "<(", ">", "2>&", "=", "a=(", "[[", "]]", "case ", "esac", "in ", "for ", "do ", "function ", "sudo ", "sh -c ", "eval ", "-u ", "apt", "$",
        ];
        var random = new Random(1);
        for (var round = 0; round < 5000; round++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(30)));

            Should.NotThrow(() => FlatcarGaps.WarningsFor(text, []), text);
            var quoted = text.Replace("'", "'\\''", StringComparison.Ordinal);
            ShellPlaces.CommandsOf($"echo '{quoted}'; perl").Select(words => words[0]).ShouldBe(["echo", "perl"], text);
        }
    }

    [Theory]
    [InlineData("$(")]
    [InlineData("( ")]
    [InlineData("\"${")]
    [InlineData("$((")]
    [InlineData("sudo ")]
    [InlineData("eval ")]
    [InlineData("time ")]
    public void Deep_nesting_does_not_overflow_the_stack(string opening) =>
        FlatcarGaps.WarningsFor($"apt update; {string.Concat(Enumerable.Repeat(opening, 10_000))}", []).ShouldHaveSingleItem();
}
