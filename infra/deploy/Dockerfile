# By default, this builds one image that contains all services and commands. The container's command selects what runs.
# Build it from the project's root: docker build -f infra/deploy/Dockerfile --build-arg SAMTAL_VERSION=$(scripts/version) .
#
#   --build-arg SERVICE=metrics   builds an image with only that service's files and packages
#   --build-arg EXTRA=traces      adds what SAMTAL_TRACES needs to such an image; the combined image always has it

FROM python:3.14-slim-trixie AS build
WORKDIR /source
# The dependencies are installed before the code is copied, so that their layers stay cached when only the code changes.
COPY scripts/uv.lock scripts/build.lock requirements.lock ./
ENV PIP_NO_CACHE_DIR=1 PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_NO_DEPS=1 PIP_ONLY_BINARY=:all: PIP_REQUIRE_HASHES=1
RUN python -m venv /tools && /tools/bin/pip install --requirement uv.lock --requirement build.lock
# pip verifies each download against its hash in the lock file. uv then installs from these downloads only.
RUN /tools/bin/pip download --dest /wheels --requirement requirements.lock
COPY pyproject.toml ./
ARG SERVICE
ARG EXTRA
# A service's own image gets only its dependency group, which uv refuses to read from an unmanaged project.
# Like pip, this ignores library files that cannot be byte-compiled, such as templates.
RUN groups=${SERVICE:+--group $SERVICE ${EXTRA:+--group $EXTRA}} \
    && sed -i '/^managed = /d' pyproject.toml \
    && python -m venv --without-pip /venv \
    && /tools/bin/uv pip install --python /venv --no-cache --no-index --find-links /wheels \
        ${groups:---requirements pyproject.toml --all-extras} \
    && find /venv -type d -name tests -prune -exec rm -r {} + \
    && (/venv/bin/python -m compileall -q -j 0 /venv/lib || true)
COPY infra ./infra
COPY programmes ./programmes
COPY services ./services
COPY samtal ./samtal
COPY web ./web
COPY CHANGELOG.md ./
ARG SAMTAL_VERSION
# The web application belongs to the access service.
RUN SETUPTOOLS_SCM_PRETEND_VERSION=$SAMTAL_VERSION /tools/bin/hatchling build --target wheel \
    && /tools/bin/uv pip install --quiet --python /venv --offline --no-deps --target /app dist/*.whl \
    && test -d "/app/services/$SERVICE" \
    && find /app/services -mindepth 1 -maxdepth 1 -type d ! -name "${SERVICE:-*}" -exec rm -r {} + \
    && if [ "${SERVICE:-access}" != access ]; then rm -r /app/web; fi \
    && /venv/bin/python -m compileall -q -j 0 /app

# `samtal backup` and `samtal restore` need pg_dump and pg_restore in the server's version, so these are copied from the image that
# docker-compose.yml runs. Their shared libraries and dynamic loader are copied too, so they depend on nothing in the final image.
FROM postgres:18-bookworm AS client
ARG SERVICE
RUN set -e; mkdir -p /client/bin /client/lib; \
    if [ -n "$SERVICE" ]; then exit; fi; \
    for name in pg_dump pg_restore; do \
        program=$(echo /usr/lib/postgresql/*/bin/$name); \
        cp -L "$program" $(ldd "$program" | grep -o '/[^ ]*') /client/lib; \
        printf '#!/bin/sh\nexec %s --library-path /client/lib /client/lib/%s "$@"\n' /client/lib/ld-linux* $name \
            >/client/bin/$name; \
        chmod 755 /client/bin/$name; \
        /client/bin/$name --version; \
    done

FROM python:3.14-slim-trixie
# Docker gives a new volume the owner of its mount point, so /var/lib/samtal must belong to the user.
RUN useradd --uid 10001 --no-create-home --shell /usr/sbin/nologin samtal \
    && install --directory --owner samtal --mode 700 /var/lib/samtal
# The standard library comes without bytecode, and a read-only container would compile it at every start.
RUN python -m compileall -q -x 'site-packages|idlelib|tkinter|turtle' \
    "$(python -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')"
COPY --from=client /client /client
COPY --from=build /venv /venv
COPY --from=build /app /app
ENV PATH=/app/bin:/venv/bin:/client/bin:$PATH PYTHONPATH=/app PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1
# scripts/upgrade reads the commit, and a backup records it, so that a restore can name the version that it needs.
ARG SAMTAL_COMMIT
ENV SAMTAL_COMMIT=$SAMTAL_COMMIT
WORKDIR /app
USER 10001:10001
HEALTHCHECK --interval=30s --timeout=20s --start-period=10m --retries=5 CMD ["bash", "infra/deploy/healthcheck"]
CMD ["samtal", "--help"]
