#!/bin/bash
# Tries programs on a node, and leaves nothing behind.
# Arguments: masterplan-programs, and for each program its name, the pattern of a sound output, and a command.
# Output: "broken PROGRAM missing" or "broken PROGRAM EXIT-CODE OUTPUT" for each fault, and "tried" at the end.
export LC_ALL=C scratch=${TMPDIR:-/run}/masterplan-trial-$$
shopt -s nullglob
shift

try() {
    local output code
    if ! type -P "$1" >/dev/null; then
        echo "broken $1 missing"
        return
    fi

    output=$(timeout 8 "$BASH" -c "$3" 2>&1)
    code=$?
    [[ $output =~ $2 ]] || echo "broken $1 $code ${output##*$'\n'}"
}

main() {
    while (($# >= 3)); do
        try "$1" "$2" "$3"
        shift 3
    done

    local files=("$scratch".*)
    ((${#files[@]} == 0)) || rm -rf "${files[@]}"
    echo tried
}

main "$@" </dev/null 2>/dev/null
