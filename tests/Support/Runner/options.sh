# shellcheck shell=bash
# Reads the arguments of ./test, and chooses the suites and their tests.

is_among() {
    printf '%s\n' "${@:2}" | grep -qxF -- "$1"
}

refuse() {
    echo "test: $1" >&2
    exit 2
}

usage="Use ./test [--system | --real | --all | --real --all] [--part K/N] [--no-build] [SUITE], or ./test --sample COMMIT [--no-build]."
unknown="'$*' is unknown. $usage The suites are: ${suites[*]}"
set=quick builds=true chosen='' part='' parts='' commit=''
while [ $# -gt 0 ]; do
    if [[ $1 =~ ^--(system|all)$ && $set == quick ]]; then
        set=${1#--}
    elif [ "$1" = --no-build ]; then
        builds=false
    elif [[ $1 == --part && -z $part ]]; then
        if [[ ! ${2:-} =~ ^([1-9][0-9]{0,2})/([1-9][0-9]{0,2})$ ]] || [ "${BASH_REMATCH[1]}" -gt "${BASH_REMATCH[2]}" ]; then
            refuse "'${2:-}' is no part. Write --part K/N with 1 <= K <= N <= 999, as in --part 2/8."
        fi
        part=${2%/*} parts=${2#*/}
        shift
    elif [[ $1 == --sample && $set == quick ]]; then
        [[ ${2:-} =~ ^[0-9a-f]{8,64}$ ]] || refuse "'${2:-}' is no commit. Write at least its first eight digits, as in --sample 5ae7fb0b."
        set=sample commit=${2:0:8}
        shift
    elif [[ $1 == --real && -z $chosen ]]; then
        chosen=Real
    elif [ -z "$chosen" ] && is_among "$1" "${suites[@]}"; then
        chosen=$1
    else
        refuse "$unknown"
    fi
    shift
done
case $set/$chosen/$part in
    sample//) chosen=Scenarios ;;
    sample/* | system/Real/*) refuse "$unknown" ;;
    quick/Real/*) set=real ;;
    quick/*) ! is_among "$chosen" "${system_suites[@]}" || set=system ;;
esac

leave_out() {
    mapfile -t suites < <(printf '%s\n' "${suites[@]}" | grep -vxFf <(printf '%s\n' "$@"))
}

selection=(-trait- Length=long) cores=$(nproc) results=artifacts/$set
lanes=$cores target=Workflows.sln
export RunAnalyzers=${RunAnalyzers:-false}
case $set in
    quick)
        leave_out Real "${system_suites[@]}"
        selection+=(-trait- Needs=system -trait- Needs=time) target=tests/Quick.slnf
        ;;
    system) leave_out Real ;;
    sample) selection=(-trait Length=long) ;;
    # A suite's long tests start enough programs to fill two cores.
    all) selection=(-trait- Length=short) lanes=$(((cores + 1) / 2)) RunAnalyzers=true ;;
esac
if [ -n "$chosen" ]; then
    suites=("$chosen") target=$(dirname "${projects[$chosen]}")
fi
[ "$chosen" != Real ] || results=artifacts/real
