# Functions that the operator's scripts share. Most of them expect the clone's root as the working directory.
# shellcheck shell=bash

fail() { echo "$*" >&2; exit 1; }

# Runs `docker compose`, and shows its output only if it fails.
compose() {
    local output
    output=$(docker compose "$@" 2>&1 </dev/null) || { tail -20 <<<"$output" >&2; return 1; }
}

# saved NAME: prints the variable's value in .env.
saved() {
    [[ -e .env ]] || return 0
    sed -n "s/^$1=//p" .env | tail -1 | sed -E "s/^'(.*)'$/\1/; t; s/^\"(.*)\"$/\1/; s/\\\\(.)/\1/g"
}

check_docker() {
    docker compose version >/dev/null 2>&1 || fail "Docker with Compose is missing: see https://docs.docker.com/engine/install/"
    docker version >/dev/null 2>&1 || fail "Docker does not answer: start it, or run this command with sudo."
}

# Prints the Compose project's name, which is also the name of its image.
project_name() { docker compose config </dev/null | sed -n 's/^name: //p'; }

# Prints the name that scripts/install has given this clone's project, if any. It is in the marker file's name.
installed_project() { find . -maxdepth 1 -name '.installed-*.yml' | sed 's/^\.\/\.installed-//; s/\.yml$//'; }

# Fails unless Compose will act on this clone's own project. A folder that was moved passes, but a copy does not.
check_project() {
    local name marker folder
    name=$(installed_project)
    if [[ -z $name ]]; then
        [[ $(saved SAMTAL_PROJECT) ]] || return 0
        fail "The file .env belongs to an installation in another clone. To make this clone a separate installation, remove SAMTAL_PROJECT from .env." \
            "See \"Several clones on one machine\" in docs/operating/install.md."
    fi
    marker=.installed-$name.yml
    folder=$(sed -n 's/^# folder: //p' "$marker")
    if [[ -e $folder/$marker && ! $folder -ef . ]]; then
        fail "This folder is a copy of the installation in $folder, and docker compose would act on that installation. Delete $marker and .env in this folder."
    fi
    [[ ! -e .env || -r .env ]] || fail "$PWD/.env cannot be read. Run this command with sudo."
    [[ $(saved SAMTAL_PROJECT) == "$name" ]] || fail "$PWD/.env has lost this installation's name. Set SAMTAL_PROJECT=$name there."
}

# Fails unless Docker answers, and no other script is changing this installation. The lock lasts until the script ends.
claim_installation() {
    check_docker
    check_project
    exec 9<.
    flock --nonblock 9 || fail "scripts/install, scripts/upgrade or scripts/rotate-secrets is running already: let it finish, or stop it."
}

has_url() { [[ ${!1:-} ]] || grep -qsE "^[^#]*$1.*://" .env; }
# The container `secrets` sets up an external database, and there is then no container `postgres`.
has_external_database() { has_url SAMTAL_DATABASE_ADMIN; }

# After sudo, git must run as the clone's owner. Otherwise it would leave files that the owner cannot change.
as_owner=()
if [[ $(id -u) == 0 && $(stat -c %u .) != 0 ]]; then
    as_owner=(setpriv --reuid "$(stat -c %u .)" --regid "$(stat -c %g .)" --clear-groups --reset-env)
fi
git_command=("${as_owner[@]}" git)
# git must not inherit the lock's file descriptor, because its background processes would keep holding the lock.
git() { command "${git_command[@]}" "$@" 9<&-; }

# Without git, for example in an unpacked archive, Samtal can be installed but not upgraded.
is_clone() { [[ -e .git ]] && git rev-parse --verify --quiet HEAD >/dev/null; }

# with_version COMMAND…: runs a command that may build Samtal's image, which cannot ask git itself.
with_version() {
    # A rollback can reach a version that has no scripts/version.
    SAMTAL_COMMIT=$(is_clone && git rev-parse --short HEAD) SAMTAL_VERSION=$([[ -e scripts/version ]] && "${as_owner[@]}" bash scripts/version) "$@"
}

# build_image [OPTION…]: builds Samtal's image from the files of this folder.
build_image() { with_version compose build "$@"; }

has_containers() { [[ $(docker compose ps --all --quiet) ]]; }

new_logs_name() { date -u +logs-%Y%m%dT%H%M%SZ.gz; }

# store_logs NAME: stores its input beside the backups, where the watcher deletes the oldest logs. Only Compose knows where that folder is.
store_logs() {
    gzip --fast | docker compose --progress quiet run --rm --no-deps --no-TTY --user "$(stat -c %u .):10001" migrate \
        sh -c "umask 077 && cat >>/backups/$1 && sync /backups/$1 /backups"
}

log_of() { docker logs --timestamps "$@" 2>&1 </dev/null; }

# print_log CONTAINER: prints its log, and writes its name to file descriptor 3 if the log is damaged.
# A power cut can leave NUL bytes in a log's file. Docker then fails there, or silently skips the rest of that file.
print_log() (
    log_of --tail 0 "$1" >&2 && copy=$(mktemp) || exit
    trap 'rm "$copy"' EXIT
    # --tail counts the lines without reading them. If some were skipped, it prints too few, or begins with one that the copy lacks.
    if log_of "$1" >"$copy" && count=$(wc -l <"$copy") &&
        found=$(log_of --tail $((count + 1)) "$1" | awk 'NR == 1 { first = $1 } END { print NR, first }') &&
        { [[ $found == "0 " && $count == 0 ]] || { ((${found% *} >= count)) && grep -qF -- "${found#* }" "$copy"; }; }; then
        cat "$copy"
        exit
    fi
    echo "$1" >&3
    # The longest tail that comes out whole has the lines after the damage.
    for ((count = 0, step = 2 ** 20; step > 0; step /= 2)); do
        if (($(log_of --tail $((count + step)) "$1" | grep -c '^[0-9]') == count + step)); then ((count += step)); fi
    done
    cat "$copy" && log_of --tail "$count" "$1"
)

print_logs() {
    local containers container
    containers=$(docker compose ps --all --format '{{.Name}}' </dev/null) || return
    # The containers of `docker compose run` are left out, because a command's output can have personal data.
    for container in $(grep -vE -- '-run-[0-9a-f]+$' <<<"$containers"); do
        print_log "$container" | sed "s/^/$container | /" || return
    done
}

save_logs() {
    local name damaged
    if ! has_containers; then
        echo "There are no containers, and so no logs to save."
        return
    fi
    name=$(new_logs_name)
    damaged=$(exec 3>&1 && print_logs | store_logs "$name" >&2) || return
    if [[ $damaged ]]; then
        echo "Warning: these logs are damaged, as after a power cut: ${damaged//$'\n'/, }. $name in the backup folder has their lines before and after the damage, and the other logs." >&2
    else
        echo "The logs are saved in the backup folder, as $name."
    fi
}

# Prints how many containers have a line in the Compose log that is its input.
count_containers() { awk '$2 == "|" && !seen[$1]++ { count++ } END { print count + 0 }'; }

# keeping_logs COMMAND…: runs a command that may replace running containers, whose logs Docker then deletes.
keeping_logs() (
    has_containers || { "$@"; exit; }
    # The containers go on logging until the command stops them, so their logs are followed as well as saved.
    expected=$(docker compose logs --no-color --tail 1 </dev/null | count_containers)
    last_lines=$(mktemp)
    docker compose logs --no-color --timestamps --tail 1 --follow </dev/null >"$last_lines" 2>/dev/null 9<&- &
    follower=$!
    stop_following() { kill "$follower" 2>/dev/null || true; wait; }
    trap 'stop_following; rm "$last_lines"' EXIT
    # Docker refuses to follow a container that it has begun to delete. A line from each one shows that it is being followed.
    deadline=$((SECONDS + 30))
    while (($(count_containers <"$last_lines") < expected)); do
        if ! kill -0 "$follower" 2>/dev/null; then
            # The follower ends without an error if no container is running.
            wait "$follower" || fail "Docker could not follow the logs, so no container was replaced. To see why, run: docker compose logs --follow"
            break
        fi
        ((SECONDS < deadline)) ||
            fail "Docker did not begin to follow the logs within 30 seconds, so no container was replaced. Try again when the machine is less busy."
        sleep 0.1
    done
    save_logs >/dev/null ||
        fail "The logs could not be saved, so no container was replaced. Solve what is named above, or give the logs up by using docker compose itself."
    trap 'stop_following; store_logs "$(new_logs_name)" <"$last_lines" && rm "$last_lines" ||
        echo "Warning: the last log lines of the replaced containers are not in the backup folder, but only in $last_lines." >&2' EXIT
    "$@"
)
