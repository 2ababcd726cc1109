# shellcheck shell=bash
# Runs the suites of ./test, and counts their results.

# run NAME PROJECT [ARGUMENT...]: runs a project's tests from the queue NAME.queue, and writes their counts to NAME.counts.
# While the variable lists is true, it only fills the queue.
lists=false workers=1
run() {
    local name=$1 project=$2 began=$SECONDS queue=$results/$1.queue runner counts passed failed skipped
    shift 2
    runner=(env "${surroundings[@]}" "$PWD/$(dirname "$project")/bin/Release/net11.0/Masterplan.$(basename "$project" .csproj)"
        -noColor -noLogo "${selection[@]}" "$@")
    if "$lists"; then
        # With this variable, the runner of a lab creates no network.
        MASTERPLAN_LAB=none tests/Support/Queue/run "$queue" 0 "${runner[@]}" >"$results/$name.log" 2>&1
        [ -s "$queue/cases" ] || tee -a "$results/unlisted" <<<"test: the tests of $name could not be listed. Read $results/$name.log." >&2
        return
    fi
    if [ -n "$part" ] && [ ! -s "$queue/cases" ]; then
        echo "0 0 0" >"$results/$name.counts"
        return
    fi

    # Stays if this shell is killed before the runner ends.
    echo "0 1 0" >"$results/$name.counts"
    tests/Support/Queue/run "$queue" "$workers" "${runner[@]}" >>"$results/$name.log" 2>&1
    counts=$(tests/Support/Queue/count "$queue" 2>>"$results/$name.log") && echo "$counts" >"$results/$name.counts"
    awk -F '\t' 'NF == 5 { print $3 " s  " $5 }' "$queue"/*.journal >"$results/$name.times"
    read -r passed failed skipped <"$results/$name.counts"
    echo "test: $name took $((SECONDS - began)) s: $passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ] || show_failures "$results/$name.log"
}

# show_failures LOG: lists the failed tests, then shows the first failure, which may have caused the others.
show_failures() {
    grep -F '[FAIL]' "$1"
    echo "test: the first of them:"
    grep -F -m 1 -A 40 '[FAIL]' "$1"
    echo "test: the end of $1:"
    tail -n 60 "$1"
    [ "$set" != quick ] || echo "test: a test that needs root, a Debian package or a time zone must have the trait Needs=system."
}

# The tests of single nodes run beside those of a cluster only if there is a second lane.
run_lab() {
    export TMPDIR=$disk
    run Lab.Tests "${projects[Lab]}" -namespace- 'Masterplan.Lab.Tests.Nodes' &
    [ "$lanes" -gt 1 ] || wait
    run Lab.Tests-nodes "${projects[Lab]}" -namespace 'Masterplan.Lab.Tests.Nodes'
    wait
}

# Those of the runtime's tests that touch a store, once more on PostgreSQL, but for those that are about SQLite's file, bring a server along or only measure up to its size.
run_postgres() {
    RUNTIME_TESTS_POSTGRES=start run Runtime.Tests-postgres "${projects[Runtime.Tests]}" -trait- Store=SQLite -trait- Store=PostgreSQL -trait- Size=large \
        -namespace 'Masterplan.Runtime.Tests.Store*' -namespace 'Masterplan.Runtime.Tests.Triggers*' -namespace 'Masterplan.Runtime.Tests.Hosts*' -namespace 'Masterplan.Runtime.Tests.Execution*'
}

# A process of scenarios has one thread. Its clock is virtual, so it can yield to the other suites, and fill the time in which they wait.
run_scenarios() {
    export DOTNET_GCgen0size=10000000 DOTNET_GCgen0MaxBudget=10000000 DOTNET_GCgen1MaxBudget=10000000 TEST_UNIT=case
    # The workers share their prepared clusters.
    export TEST_PREPARED=${TEST_PREPARED:-$PWD/$results/prepared}
    renice -n 19 -p "$BASHPID" >/dev/null
    workers=$cores
    run Scenarios "${projects[Scenarios]}" -preEnumerateTheories
    rm -rf "$results/prepared"
}

run_real() {
    export TMPDIR=$disk REAL_RESULTS=$PWD/artifacts/real
    run Real "${projects[Real]}"
}

run_suite() {
    if [ "$set" != quick ] && [ "$1" = Runtime.Tests ]; then
        run_postgres
    fi
    if [ "$set" = system ] && ! is_among "$1" "${system_suites[@]}"; then
        selection+=(-trait Needs=system -trait Needs=time)
        if ! grep -rqF --include='*.cs' 'Trait("Needs", ' "$(dirname "${projects[$1]}")"; then
            echo "0 0 0" >"$results/$1.counts"
            return
        fi
    fi
    case $1 in
        Scenarios) run_scenarios ;;
        Lab) run_lab ;;
        Real) run_real ;;
        *) run "$1" "${projects[$1]}" ;;
    esac
}

run_in_lanes() {
    for suite in "$@"; do
        while [ "$(jobs -rp | wc -l)" -ge "$lanes" ]; do wait -n; done
        run_suite "$suite" &
    done
    wait
}

run_side_by_side() {
    local beside=()
    for suite in "${suites[@]}"; do
        case $suite in
            # The scenarios need no lane.
            Scenarios) run_suite Scenarios & ;;
            Real) ;;
            *) beside+=("$suite") ;;
        esac
    done
    run_in_lanes "${beside[@]}" &
    wait
}

run_real_alone() {
    if is_among Real "${suites[@]}"; then
        if ! has_work Real; then
            echo "0 0 0" >"$results/Real.counts"
        elif [ -s "$results/pack.folder" ]; then
            [ "$results" = artifacts/real ] || rm -rf artifacts/real
            (MASTERPLAN_ARTIFACTS=$(<"$results/pack.folder") run_suite Real)
        else
            echo "test: the artifacts of real Kubernetes could not be packed:" >&2
            tail -n 20 "$results/pack.log" >&2
            echo "0 1 0" >"$results/Real.counts"
        fi
    fi
}

report() {
    echo "test: the most processor time"
    cat "$results"/*.times 2>/dev/null | sort -rn | head -n 10

    read -r passed failed skipped < <(awk '{ p += $1; f += $2; s += $3 } END { print p, f, s }' "$results"/*.counts)
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ] && { [ -z "${CI:-}" ] || [ "$skipped" -eq 0 ]; }
}
