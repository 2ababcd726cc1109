namespace Masterplan.Host.Commands.Help;

internal static class CommandExamples
{
    private const string All = """
        init prod
        init prod --preset production --bucket prod-backups
        plan prod
        plan prod --spec prod.yaml --verbose
        apply prod --spec prod.yaml
        apply prod --spec prod.yaml --dry-run
        status
        status prod
        kubeconfig prod --path
        kubeconfig prod --for ci --days 7 > ci.yaml
        upgrade prod --to v1.37.1 --check
        upgrade prod --to v1.37.1 --rehearse
        upgrade prod --to v1.37.1 --soak 2d
        upgrade prod --to v1.37.1 --etcd v3.6.19
        staged-upgrade staging prod --to v1.37.1 --watch 2d
        runs --cluster prod
        runs list --status suspended
        runs list --since 12h --started-by schedule
        runs show 3f2a
        runs retry 3f2a
        runs retry-alike 3f2a
        runs skip 3f2a
        runs pause 3f2a
        runs resume 3f2a
        runs cancel 3f2a
        serve
        serve --urls http://127.0.0.1:8080
        bootstrap prod
        bootstrap prod --spec prod.yaml
        worker-add prod --workers 5
        worker-add prod --pool web --workers 3
        worker-remove prod --workers 2
        worker-remove prod --node prod-worker-2
        master-remove prod --masters 3
        teardown prod
        teardown prod --delete-volumes --dry-run
        backup prod
        backup prod --list
        backup prod --verify
        backup prod --out prod.tar
        forget prod
        forget prod --dry-run
        maintenance prod --now
        certificates prod
        certificates prod --renew --all
        rotate prod
        rotate prod --complete
        rollback prod
        rollback prod --dry-run
        restore prod
        restore prod --backup 20261226-172221-7d6c
        undelete prod --namespace shop
        undelete prod --namespace shop --object deployment/web
        master-replace prod prod-master-2
        worker-replace prod worker-2
        doctor
        doctor prod --spec prod.yaml
        selftest --operator-cidr 203.0.113.7
        selftest --spec prod.yaml --report selftest.json --yes
        spec prod > prod.yaml
        spec prod --resolved
        logs prod worker-1 kubelet --since 10m
        ssh prod master-1
        ssh prod worker-1 systemctl is-active kubelet
        audit --cluster prod
        audit --verify
        support-bundle prod --output prod.zip
        artifacts list prod
        run "Safe backup" prod
        run "Grow for the sale" prod --input Workers=8
        workflows
        workflows diff cluster-bootstrap
        workflows merge cluster-bootstrap
        workflows take cluster-bootstrap
        workflows keep cluster-bootstrap
        workflows templates
        workflows new deploy ops
        workflows export ops
        workflows check ops
        workflows apply ops --dry-run
        schedules list
        schedules pause drift-check
        schedules resume drift-check
        schedules run drift-check
        schedules run night@prod --dry-run
        approvals list
        approvals show 9c41
        approvals approve 9c41
        approvals reject 9c41 --reason "Not during the sale"
        notifications
        notifications add team --kind slack < webhook-url.txt
        notifications test team
        notifications remove team
        users
        users add oncall --role operator
        users password oncall
        users limit oncall --cluster staging
        users role oncall viewer
        users remove oncall --keep-key grafana
        groups
        groups limit developers --cluster staging --cluster test
        keys
        keys add ci --role operator
        keys add alerts --workflow alert-drain
        keys add review --plan-only --cluster staging --days 90
        keys remove ci
        secrets set prod db-password < password.txt
        secrets list prod
        secrets remove prod db-password
        registry-login prod registry.example.org --username ci
        registry-logout prod registry.example.org
        rehearsal start --faults etcd-full
        rehearsal status
        rehearsal os-update
        rehearsal stop
        simulate --days 30
        simulate --spec prod.yaml --seeds 10
        audit saved prod
        audit saved prod 20310303-120454-prod-master-2
        key-ring
        key-ring code
        key-ring restore
        key-ring rotate
        key-ring rotate --complete
        export masterplan.export
        import masterplan.export
        migrate --from sqlite --to postgres
        completion bash
        version
        help upgrade
        help runs retry
        """;

    /// <summary>Without the program's name. Those of subcommands are included. A command without a line takes a cluster.</summary>
    public static IEnumerable<string> Of(Command command)
    {
        var path = PathOf(command);
        return All.Split('\n').Where(example => $"{example} ".StartsWith($"{path} ", StringComparison.Ordinal))
            .DefaultIfEmpty($"{path} prod");
    }

    /// <summary>The words that select a command, such as "runs retry". Empty for the root.</summary>
    public static string PathOf(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{PathOf(parent)} {command.Name}".TrimStart() : "";
}
