# shellcheck shell=bash
# Narrows a call of ./test to one part, or to the sample of a commit.

# A sample takes only scenarios that have passed in a known, short time. Its part has enough of them for two workers.
choose_sample() {
    local cases=$results/Scenarios.queue/cases longest=30 share=60
    awk -F '\t' -v longest="$longest" '$1 !~ /[?]/ && $1 <= longest' "$cases" >"$cases.short"
    mv "$cases.short" "$cases"
    parts=$(awk -v share="$share" '{ cost += $1 } END { print int(cost / share) + 1 }' "$cases")
    part=$((16#$commit % parts + 1))
    echo "test: to repeat this sample, run ./test --sample $commit"
}

keep_part() {
    lists=true run_in_lanes "${suites[@]}"
    [ ! -e "$results/unlisted" ] || exit 1
    [ "$set" != sample ] || choose_sample
    tests/Support/Queue/keep-part "$part" "$parts" "$results"/*.queue || exit 1
}

# has_work SUITE: whether the suite has tests in this call.
has_work() {
    is_among "$1" "${suites[@]}" && { [ -z "$part" ] || [ -n "$(cat "$results/$1"*.queue/cases)" ]; }
}
