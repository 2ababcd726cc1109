# shellcheck shell=bash
# Prepares a call of ./test: packages, the build, temporary files and the program.

# A quick test finds no other program, even on a machine that has it.
base_programs=(awk base64 basename bash cat chmod chown cp cut date dd df dirname echo env false find grep gzip head id install
    ln ls mkdir mktemp mv printf readlink rm rmdir sed seq setsid sh sha256sum sha512sum sleep sort stat sync tail tar tee
    test timeout touch tr true uniq wc xargs)

install_packages() {
    # Debian's mirrors are out of reach from inside the lab.
    if [ "$set" = all ] && is_among Real "${suites[@]}"; then
        tests/Support/install-packages pebble lego || return
    fi
    if [ "$chosen" = Real ] || [ "$set" = sample ]; then
        tests/Support/install-packages openssl promtool:prometheus /usr/share/zoneinfo/Europe/Zurich:tzdata
        return
    fi
    tests/Support/install-packages openssl promtool:prometheus docker-compose shellcheck unzip /usr/share/zoneinfo/Europe/Zurich:tzdata chromium-headless-shell /usr/sbin/haproxy:haproxy /usr/sbin/nginx:nginx-light \
        /usr/lib/postgresql:postgresql /usr/sbin/pgbouncer:pgbouncer faketime /usr/lib/rabbitmq/bin/rabbitmq-server:rabbitmq-server /usr/lib/python3/dist-packages/swift:python3-swift &&
        tests/Support/check-scripts
}

build() {
    echo "test: building"
    DOTNET_GCgen0size=10000000 dotnet build "$target" --configuration Release -p:UseSharedCompilation=true \
        -p:TakesProgramLibraries=true --verbosity quiet --nologo || exit 1
    dotnet build-server shutdown --vbcscompiler >/dev/null
}

install_and_build() {
    [ "$set" = quick ] || install_packages &
    local packages=$!
    ! "$builds" || build
    wait "$packages" || exit 1
}

# Tests write many small databases, so their temporary files are in memory if that has room and runs programs.
# Those of the lab stay on the disk.
make_folders() {
    rm -rf "$results"
    mkdir -p "$results"
    disk=${TMPDIR:-/tmp}
    if findmnt -nbo AVAIL,OPTIONS /dev/shm | awk '$1 > 4e9 && $2 !~ /noexec/ { fits = 1 } END { exit !fits }'; then
        scratch=$(mktemp -d /dev/shm/mp.XXXX)
        trap 'rm -rf "$scratch"' EXIT
        chmod 1777 "$scratch"
        export TMPDIR=$scratch
    fi
}

compile_program() {
    DOTNET_GCgen0size=10000000 MASTERPLAN_PRECOMPILE=quick TMPDIR=$disk ./masterplan --version >/dev/null || exit 1
    export MASTERPLAN_PROGRAM="$PWD/.build/masterplan/masterplan"
    # Reuses the libraries that the program's build compiled ahead of time.
    for folder in tests/{*,*/*}/bin/Release/net11.0 tools/StandIns/bin/published; do
        for library in .build/masterplan/*.dll; do
            [ ! -e "$folder/${library##*/}" ] || cp "$library" "$folder/"
        done
    done
}

# Takes away the programs and the time zones that a base system lacks.
surroundings=()
hide_system() {
    mkdir "$results/bin" "$results/zoneinfo"
    for program in "${base_programs[@]}"; do
        ln -s "$(type -P "$program")" "$results/bin/$program"
    done
    surroundings=("PATH=$PWD/$results/bin" "TZDIR=$PWD/$results/zoneinfo" TESTS_WITHOUT_SYSTEM=1)
}

# Both work in the background, beside the compilation of the program.
start_preparing_lab() {
    if has_work Real; then
        tests/Support/pack-artifacts >"$results/pack.folder" 2>"$results/pack.log" &
    fi
    if has_work Lab || has_work Real; then
        # The first build of the disk of the lab's nodes takes a minute.
        TMPDIR=$disk tools/Lab/bin/Release/net11.0/Masterplan.Lab image >"$results/image.log" 2>&1 &
    fi
}

prepare_program() {
    case $set/${suites[*]} in
        quick/*) hide_system ;;
        */Activities.Tests | */Exoscale.Tests | */Runtime.Tests) ;;
        *) compile_program ;;
    esac
    echo "test: the build took $SECONDS s"
}
