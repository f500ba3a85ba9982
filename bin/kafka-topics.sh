#!/usr/bin/env bash
# Runs Kafka's TopicCommand through a launcher that lets the broker validate Freshet's topic configuration keys.
exec "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"/kafka-run-class.sh io.freshet.tools.TopicsLauncher "$@"
