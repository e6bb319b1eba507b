# What scripts/install and scripts/upgrade share. They source this file in the clone's folder.
# shellcheck shell=bash

# The commit whose containers were last started. HEAD differs during an upgrade, and after a `git pull` by hand.
readonly RUNNING=refs/samtal/running

fail() { echo "$*" >&2; exit 1; }

# Runs `docker compose`, and shows its output only if it fails.
compose() {
    local output
    output=$(docker compose "$@" 2>&1 </dev/null) || { tail -20 <<<"$output" >&2; return 1; }
}

# Fails unless Docker answers, and no other script is changing this installation. The lock lasts until the script ends.
claim_installation() {
    docker compose version >/dev/null 2>&1 || fail "Docker with Compose is missing: see https://docs.docker.com/engine/install/"
    docker version >/dev/null 2>&1 || fail "Docker does not answer: start it, or run this command with sudo."
    exec 9<.
    flock --nonblock 9 || fail "scripts/install or scripts/upgrade is running already: let it finish, or stop it."
}

# After sudo, git must run as the clone's owner. Otherwise it would leave files that the owner cannot change.
git_command=(git)
if [[ $(id -u) == 0 && $(stat -c %u .) != 0 ]]; then
    git_command=(setpriv --reuid "$(stat -c %u .)" --regid "$(stat -c %g .)" --clear-groups --reset-env git)
fi
# The lock is closed for git, since its background processes would keep holding it.
git() { command "${git_command[@]}" "$@" 9<&-; }

# Without git, for example in an unpacked archive, Samtal can be installed but not upgraded.
is_clone() { [[ -e .git ]] && git rev-parse --verify --quiet HEAD >/dev/null; }

# build_image [OPTION…]: builds Samtal's image from the files of this folder.
build_image() { SAMTAL_COMMIT=$(is_clone && git rev-parse --short HEAD) compose build "$@"; }

record_running_version() { if is_clone; then git update-ref "$RUNNING" HEAD; fi; }
