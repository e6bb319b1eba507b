# Made by scripts/generate-documents.
asyncapi: 3.0.0
info:
  title: Samtal
  version: 1.0.0rc1
  description: |-
    The events that Samtal's services publish over RabbitMQ. Each service has a durable topic exchange,
    `<service>.events`. The routing key is the event's name. Subscribers declare their own queues.

    Events are delivered at least once, and redelivered events can be out of order. Remember the `id`
    (or `epoch` and `position`) of the events that you have handled. A version may get new optional
    fields: ignore fields that you do not know. Any other change is published as a new version beside
    the old one.
defaultContentType: application/json
servers:
  broker:
    host: '{host}'
    protocol: amqp
    protocolVersion: 0.9.1
    variables:
      host:
        description: Host and port of the broker.
channels:
  access.address_confirmed.v1:
    address: address_confirmed
    title: access.address_confirmed.v1
    description: Exchange `access.events`, routing key `address_confirmed`.
    messages:
      event:
        $ref: '#/components/messages/access.address_confirmed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  access.connection_changed.v1:
    address: connection_changed
    title: access.connection_changed.v1
    description: Exchange `access.events`, routing key `connection_changed`.
    messages:
      event:
        $ref: '#/components/messages/access.connection_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  access.connection_tokens_revoked.v1:
    address: connection_tokens_revoked
    title: access.connection_tokens_revoked.v1
    description: Exchange `access.events`, routing key `connection_tokens_revoked`.
    messages:
      event:
        $ref: '#/components/messages/access.connection_tokens_revoked.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  access.invitation_issued.v1:
    address: invitation_issued
    title: access.invitation_issued.v1
    description: Exchange `access.events`, routing key `invitation_issued`.
    messages:
      event:
        $ref: '#/components/messages/access.invitation_issued.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  access.passkey_registered.v1:
    address: passkey_registered
    title: access.passkey_registered.v1
    description: Exchange `access.events`, routing key `passkey_registered`.
    messages:
      event:
        $ref: '#/components/messages/access.passkey_registered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  access.tokens_revoked.v1:
    address: tokens_revoked
    title: access.tokens_revoked.v1
    description: Exchange `access.events`, routing key `tokens_revoked`.
    messages:
      event:
        $ref: '#/components/messages/access.tokens_revoked.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: access.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_attended.v1:
    address: activity_attended
    title: campaign.activity_attended.v1
    description: Exchange `campaign.events`, routing key `activity_attended`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_attended.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_cancelled.v1:
    address: activity_cancelled
    title: campaign.activity_cancelled.v1
    description: Exchange `campaign.events`, routing key `activity_cancelled`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_cancelled.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_held.v1:
    address: activity_held
    title: campaign.activity_held.v1
    description: Exchange `campaign.events`, routing key `activity_held`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_held.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_moved.v1:
    address: activity_moved
    title: campaign.activity_moved.v1
    description: Exchange `campaign.events`, routing key `activity_moved`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_moved.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_planned.v1:
    address: activity_planned
    title: campaign.activity_planned.v1
    description: Exchange `campaign.events`, routing key `activity_planned`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_planned.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.activity_reopened.v1:
    address: activity_reopened
    title: campaign.activity_reopened.v1
    description: Exchange `campaign.events`, routing key `activity_reopened`.
    messages:
      event:
        $ref: '#/components/messages/campaign.activity_reopened.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.area_assigned.v1:
    address: area_assigned
    title: campaign.area_assigned.v1
    description: Exchange `campaign.events`, routing key `area_assigned`.
    messages:
      event:
        $ref: '#/components/messages/campaign.area_assigned.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.area_released.v1:
    address: area_released
    title: campaign.area_released.v1
    description: Exchange `campaign.events`, routing key `area_released`.
    messages:
      event:
        $ref: '#/components/messages/campaign.area_released.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.attendance_voided.v1:
    address: attendance_voided
    title: campaign.attendance_voided.v1
    description: Exchange `campaign.events`, routing key `attendance_voided`.
    messages:
      event:
        $ref: '#/components/messages/campaign.attendance_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.board_answer_published.v1:
    address: board_answer_published
    title: campaign.board_answer_published.v1
    description: Exchange `campaign.events`, routing key `board_answer_published`.
    messages:
      event:
        $ref: '#/components/messages/campaign.board_answer_published.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.conference_attended.v1:
    address: conference_attended
    title: campaign.conference_attended.v1
    description: Exchange `campaign.events`, routing key `conference_attended`.
    messages:
      event:
        $ref: '#/components/messages/campaign.conference_attended.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.consultation_closed.v1:
    address: consultation_closed
    title: campaign.consultation_closed.v1
    description: Exchange `campaign.events`, routing key `consultation_closed`.
    messages:
      event:
        $ref: '#/components/messages/campaign.consultation_closed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.consultation_opened.v1:
    address: consultation_opened
    title: campaign.consultation_opened.v1
    description: Exchange `campaign.events`, routing key `consultation_opened`.
    messages:
      event:
        $ref: '#/components/messages/campaign.consultation_opened.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.consultation_withdrawn.v1:
    address: consultation_withdrawn
    title: campaign.consultation_withdrawn.v1
    description: Exchange `campaign.events`, routing key `consultation_withdrawn`.
    messages:
      event:
        $ref: '#/components/messages/campaign.consultation_withdrawn.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.conversation_logged.v1:
    address: conversation_logged
    title: campaign.conversation_logged.v1
    description: Exchange `campaign.events`, routing key `conversation_logged`.
    messages:
      event:
        $ref: '#/components/messages/campaign.conversation_logged.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.conversation_voided.v1:
    address: conversation_voided
    title: campaign.conversation_voided.v1
    description: Exchange `campaign.events`, routing key `conversation_voided`.
    messages:
      event:
        $ref: '#/components/messages/campaign.conversation_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.leader_asked.v1:
    address: leader_asked
    title: campaign.leader_asked.v1
    description: Exchange `campaign.events`, routing key `leader_asked`.
    messages:
      event:
        $ref: '#/components/messages/campaign.leader_asked.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.proposal_answered.v1:
    address: proposal_answered
    title: campaign.proposal_answered.v1
    description: Exchange `campaign.events`, routing key `proposal_answered`.
    messages:
      event:
        $ref: '#/components/messages/campaign.proposal_answered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.proposal_authors_alerted.v1:
    address: proposal_authors_alerted
    title: campaign.proposal_authors_alerted.v1
    description: Exchange `campaign.events`, routing key `proposal_authors_alerted`.
    messages:
      event:
        $ref: '#/components/messages/campaign.proposal_authors_alerted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.proposal_received.v1:
    address: proposal_received
    title: campaign.proposal_received.v1
    description: Exchange `campaign.events`, routing key `proposal_received`.
    messages:
      event:
        $ref: '#/components/messages/campaign.proposal_received.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.seat_assigned.v1:
    address: seat_assigned
    title: campaign.seat_assigned.v1
    description: Exchange `campaign.events`, routing key `seat_assigned`.
    messages:
      event:
        $ref: '#/components/messages/campaign.seat_assigned.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.seat_released.v1:
    address: seat_released
    title: campaign.seat_released.v1
    description: Exchange `campaign.events`, routing key `seat_released`.
    messages:
      event:
        $ref: '#/components/messages/campaign.seat_released.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.signup_recorded.v1:
    address: signup_recorded
    title: campaign.signup_recorded.v1
    description: Exchange `campaign.events`, routing key `signup_recorded`.
    messages:
      event:
        $ref: '#/components/messages/campaign.signup_recorded.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.topic_added.v1:
    address: topic_added
    title: campaign.topic_added.v1
    description: Exchange `campaign.events`, routing key `topic_added`.
    messages:
      event:
        $ref: '#/components/messages/campaign.topic_added.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.visits_logged.v1:
    address: visits_logged
    title: campaign.visits_logged.v1
    description: Exchange `campaign.events`, routing key `visits_logged`.
    messages:
      event:
        $ref: '#/components/messages/campaign.visits_logged.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.visits_voided.v1:
    address: visits_voided
    title: campaign.visits_voided.v1
    description: Exchange `campaign.events`, routing key `visits_voided`.
    messages:
      event:
        $ref: '#/components/messages/campaign.visits_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  campaign.year_counted.v1:
    address: year_counted
    title: campaign.year_counted.v1
    description: Exchange `campaign.events`, routing key `year_counted`.
    messages:
      event:
        $ref: '#/components/messages/campaign.year_counted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: campaign.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  mail.address_bounced.v1:
    address: address_bounced
    title: mail.address_bounced.v1
    description: Exchange `mail.events`, routing key `address_bounced`.
    messages:
      event:
        $ref: '#/components/messages/mail.address_bounced.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: mail.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  mail.call_choice_changed.v1:
    address: call_choice_changed
    title: mail.call_choice_changed.v1
    description: Exchange `mail.events`, routing key `call_choice_changed`.
    messages:
      event:
        $ref: '#/components/messages/mail.call_choice_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: mail.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  mail.consent_withdrawn.v1:
    address: consent_withdrawn
    title: mail.consent_withdrawn.v1
    description: Exchange `mail.events`, routing key `consent_withdrawn`.
    messages:
      event:
        $ref: '#/components/messages/mail.consent_withdrawn.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: mail.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  mail.course_offer_bounced.v1:
    address: course_offer_bounced
    title: mail.course_offer_bounced.v1
    description: Exchange `mail.events`, routing key `course_offer_bounced`.
    messages:
      event:
        $ref: '#/components/messages/mail.course_offer_bounced.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: mail.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  mail.course_offered.v1:
    address: course_offered
    title: mail.course_offered.v1
    description: Exchange `mail.events`, routing key `course_offered`.
    messages:
      event:
        $ref: '#/components/messages/mail.course_offered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: mail.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.address_changed.v1:
    address: address_changed
    title: membership.address_changed.v1
    description: Exchange `membership.events`, routing key `address_changed`.
    messages:
      event:
        $ref: '#/components/messages/membership.address_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.address_requested.v1:
    address: address_requested
    title: membership.address_requested.v1
    description: Exchange `membership.events`, routing key `address_requested`.
    messages:
      event:
        $ref: '#/components/messages/membership.address_requested.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.application_declined.v1:
    address: application_declined
    title: membership.application_declined.v1
    description: Exchange `membership.events`, routing key `application_declined`.
    messages:
      event:
        $ref: '#/components/messages/membership.application_declined.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.application_submitted.v1:
    address: application_submitted
    title: membership.application_submitted.v1
    description: Exchange `membership.events`, routing key `application_submitted`.
    messages:
      event:
        $ref: '#/components/messages/membership.application_submitted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.commitment_fulfilled.v1:
    address: commitment_fulfilled
    title: membership.commitment_fulfilled.v1
    description: Exchange `membership.events`, routing key `commitment_fulfilled`.
    messages:
      event:
        $ref: '#/components/messages/membership.commitment_fulfilled.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.commitment_reopened.v1:
    address: commitment_reopened
    title: membership.commitment_reopened.v1
    description: Exchange `membership.events`, routing key `commitment_reopened`.
    messages:
      event:
        $ref: '#/components/messages/membership.commitment_reopened.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.lapses_counted.v1:
    address: lapses_counted
    title: membership.lapses_counted.v1
    description: Exchange `membership.events`, routing key `lapses_counted`.
    messages:
      event:
        $ref: '#/components/messages/membership.lapses_counted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.list_exported.v1:
    address: list_exported
    title: membership.list_exported.v1
    description: Exchange `membership.events`, routing key `list_exported`.
    messages:
      event:
        $ref: '#/components/messages/membership.list_exported.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_confirmed.v1:
    address: member_confirmed
    title: membership.member_confirmed.v1
    description: Exchange `membership.events`, routing key `member_confirmed`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_confirmed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_erased.v1:
    address: member_erased
    title: membership.member_erased.v1
    description: Exchange `membership.events`, routing key `member_erased`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_erased.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_joined.v1:
    address: member_joined
    title: membership.member_joined.v1
    description: Exchange `membership.events`, routing key `member_joined`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_joined.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_left.v1:
    address: member_left
    title: membership.member_left.v1
    description: Exchange `membership.events`, routing key `member_left`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_left.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_merged.v1:
    address: member_merged
    title: membership.member_merged.v1
    description: Exchange `membership.events`, routing key `member_merged`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_merged.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_transferred.v1:
    address: member_transferred
    title: membership.member_transferred.v1
    description: Exchange `membership.events`, routing key `member_transferred`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_transferred.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.member_welcomed.v1:
    address: member_welcomed
    title: membership.member_welcomed.v1
    description: Exchange `membership.events`, routing key `member_welcomed`.
    messages:
      event:
        $ref: '#/components/messages/membership.member_welcomed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.membership_voided.v1:
    address: membership_voided
    title: membership.membership_voided.v1
    description: Exchange `membership.events`, routing key `membership_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.membership_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.mentorship_ended.v1:
    address: mentorship_ended
    title: membership.mentorship_ended.v1
    description: Exchange `membership.events`, routing key `mentorship_ended`.
    messages:
      event:
        $ref: '#/components/messages/membership.mentorship_ended.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.mentorship_started.v1:
    address: mentorship_started
    title: membership.mentorship_started.v1
    description: Exchange `membership.events`, routing key `mentorship_started`.
    messages:
      event:
        $ref: '#/components/messages/membership.mentorship_started.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.mentorship_voided.v1:
    address: mentorship_voided
    title: membership.mentorship_voided.v1
    description: Exchange `membership.events`, routing key `mentorship_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.mentorship_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.merge_voided.v1:
    address: merge_voided
    title: membership.merge_voided.v1
    description: Exchange `membership.events`, routing key `merge_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.merge_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.opt_out_recorded.v1:
    address: opt_out_recorded
    title: membership.opt_out_recorded.v1
    description: Exchange `membership.events`, routing key `opt_out_recorded`.
    messages:
      event:
        $ref: '#/components/messages/membership.opt_out_recorded.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.panel_answered.v1:
    address: panel_answered
    title: membership.panel_answered.v1
    description: Exchange `membership.events`, routing key `panel_answered`.
    messages:
      event:
        $ref: '#/components/messages/membership.panel_answered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.panel_sample_drawn.v1:
    address: panel_sample_drawn
    title: membership.panel_sample_drawn.v1
    description: Exchange `membership.events`, routing key `panel_sample_drawn`.
    messages:
      event:
        $ref: '#/components/messages/membership.panel_sample_drawn.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.petition_outcome_written.v1:
    address: petition_outcome_written
    title: membership.petition_outcome_written.v1
    description: Exchange `membership.events`, routing key `petition_outcome_written`.
    messages:
      event:
        $ref: '#/components/messages/membership.petition_outcome_written.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_ask_voided.v1:
    address: prospect_ask_voided
    title: membership.prospect_ask_voided.v1
    description: Exchange `membership.events`, routing key `prospect_ask_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_ask_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_asked.v1:
    address: prospect_asked
    title: membership.prospect_asked.v1
    description: Exchange `membership.events`, routing key `prospect_asked`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_asked.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_erased.v1:
    address: prospect_erased
    title: membership.prospect_erased.v1
    description: Exchange `membership.events`, routing key `prospect_erased`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_erased.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_linked.v1:
    address: prospect_linked
    title: membership.prospect_linked.v1
    description: Exchange `membership.events`, routing key `prospect_linked`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_linked.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_registered.v1:
    address: prospect_registered
    title: membership.prospect_registered.v1
    description: Exchange `membership.events`, routing key `prospect_registered`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_registered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_signed_up.v1:
    address: prospect_signed_up
    title: membership.prospect_signed_up.v1
    description: Exchange `membership.events`, routing key `prospect_signed_up`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_signed_up.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_signup_withdrawn.v1:
    address: prospect_signup_withdrawn
    title: membership.prospect_signup_withdrawn.v1
    description: Exchange `membership.events`, routing key `prospect_signup_withdrawn`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_signup_withdrawn.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.prospect_withdrawn.v1:
    address: prospect_withdrawn
    title: membership.prospect_withdrawn.v1
    description: Exchange `membership.events`, routing key `prospect_withdrawn`.
    messages:
      event:
        $ref: '#/components/messages/membership.prospect_withdrawn.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.reading_limit_passed.v1:
    address: reading_limit_passed
    title: membership.reading_limit_passed.v1
    description: Exchange `membership.events`, routing key `reading_limit_passed`.
    messages:
      event:
        $ref: '#/components/messages/membership.reading_limit_passed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.report_recipient_alerted.v1:
    address: report_recipient_alerted
    title: membership.report_recipient_alerted.v1
    description: Exchange `membership.events`, routing key `report_recipient_alerted`.
    messages:
      event:
        $ref: '#/components/messages/membership.report_recipient_alerted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.report_recipient_changed.v1:
    address: report_recipient_changed
    title: membership.report_recipient_changed.v1
    description: Exchange `membership.events`, routing key `report_recipient_changed`.
    messages:
      event:
        $ref: '#/components/messages/membership.report_recipient_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.report_recipient_reset.v1:
    address: report_recipient_reset
    title: membership.report_recipient_reset.v1
    description: Exchange `membership.events`, routing key `report_recipient_reset`.
    messages:
      event:
        $ref: '#/components/messages/membership.report_recipient_reset.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.role_ended.v1:
    address: role_ended
    title: membership.role_ended.v1
    description: Exchange `membership.events`, routing key `role_ended`.
    messages:
      event:
        $ref: '#/components/messages/membership.role_ended.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.role_started.v1:
    address: role_started
    title: membership.role_started.v1
    description: Exchange `membership.events`, routing key `role_started`.
    messages:
      event:
        $ref: '#/components/messages/membership.role_started.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.role_term_changed.v1:
    address: role_term_changed
    title: membership.role_term_changed.v1
    description: Exchange `membership.events`, routing key `role_term_changed`.
    messages:
      event:
        $ref: '#/components/messages/membership.role_term_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.role_voided.v1:
    address: role_voided
    title: membership.role_voided.v1
    description: Exchange `membership.events`, routing key `role_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.role_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.segment_counted.v1:
    address: segment_counted
    title: membership.segment_counted.v1
    description: Exchange `membership.events`, routing key `segment_counted`.
    messages:
      event:
        $ref: '#/components/messages/membership.segment_counted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.signature_submitted.v1:
    address: signature_submitted
    title: membership.signature_submitted.v1
    description: Exchange `membership.events`, routing key `signature_submitted`.
    messages:
      event:
        $ref: '#/components/messages/membership.signature_submitted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.signatures_counted.v1:
    address: signatures_counted
    title: membership.signatures_counted.v1
    description: Exchange `membership.events`, routing key `signatures_counted`.
    messages:
      event:
        $ref: '#/components/messages/membership.signatures_counted.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.subscription_requested.v1:
    address: subscription_requested
    title: membership.subscription_requested.v1
    description: Exchange `membership.events`, routing key `subscription_requested`.
    messages:
      event:
        $ref: '#/components/messages/membership.subscription_requested.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.unit_changed.v1:
    address: unit_changed
    title: membership.unit_changed.v1
    description: Exchange `membership.events`, routing key `unit_changed`.
    messages:
      event:
        $ref: '#/components/messages/membership.unit_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.unit_merged.v1:
    address: unit_merged
    title: membership.unit_merged.v1
    description: Exchange `membership.events`, routing key `unit_merged`.
    messages:
      event:
        $ref: '#/components/messages/membership.unit_merged.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.unit_registered.v1:
    address: unit_registered
    title: membership.unit_registered.v1
    description: Exchange `membership.events`, routing key `unit_registered`.
    messages:
      event:
        $ref: '#/components/messages/membership.unit_registered.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  membership.welcome_voided.v1:
    address: welcome_voided
    title: membership.welcome_voided.v1
    description: Exchange `membership.events`, routing key `welcome_voided`.
    messages:
      event:
        $ref: '#/components/messages/membership.welcome_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: membership.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  metrics.goal_status_changed.v1:
    address: goal_status_changed
    title: metrics.goal_status_changed.v1
    description: Exchange `metrics.events`, routing key `goal_status_changed`.
    messages:
      event:
        $ref: '#/components/messages/metrics.goal_status_changed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: metrics.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  metrics.target_broken_down.v1:
    address: target_broken_down
    title: metrics.target_broken_down.v1
    description: Exchange `metrics.events`, routing key `target_broken_down`.
    messages:
      event:
        $ref: '#/components/messages/metrics.target_broken_down.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: metrics.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.course_completed.v1:
    address: course_completed
    title: training.course_completed.v1
    description: Exchange `training.events`, routing key `course_completed`.
    messages:
      event:
        $ref: '#/components/messages/training.course_completed.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.course_completion_voided.v1:
    address: course_completion_voided
    title: training.course_completion_voided.v1
    description: Exchange `training.events`, routing key `course_completion_voided`.
    messages:
      event:
        $ref: '#/components/messages/training.course_completion_voided.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.enrolment_recorded.v1:
    address: enrolment_recorded
    title: training.enrolment_recorded.v1
    description: Exchange `training.events`, routing key `enrolment_recorded`.
    messages:
      event:
        $ref: '#/components/messages/training.enrolment_recorded.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_cancelled.v1:
    address: obligation_cancelled
    title: training.obligation_cancelled.v1
    description: Exchange `training.events`, routing key `obligation_cancelled`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_cancelled.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_met.v1:
    address: obligation_met
    title: training.obligation_met.v1
    description: Exchange `training.events`, routing key `obligation_met`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_met.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_moved.v1:
    address: obligation_moved
    title: training.obligation_moved.v1
    description: Exchange `training.events`, routing key `obligation_moved`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_moved.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_opened.v1:
    address: obligation_opened
    title: training.obligation_opened.v1
    description: Exchange `training.events`, routing key `obligation_opened`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_opened.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_overdue.v1:
    address: obligation_overdue
    title: training.obligation_overdue.v1
    description: Exchange `training.events`, routing key `obligation_overdue`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_overdue.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.obligation_reopened.v1:
    address: obligation_reopened
    title: training.obligation_reopened.v1
    description: Exchange `training.events`, routing key `obligation_reopened`.
    messages:
      event:
        $ref: '#/components/messages/training.obligation_reopened.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.seat_assigned.v1:
    address: seat_assigned
    title: training.seat_assigned.v1
    description: Exchange `training.events`, routing key `seat_assigned`.
    messages:
      event:
        $ref: '#/components/messages/training.seat_assigned.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.seat_released.v1:
    address: seat_released
    title: training.seat_released.v1
    description: Exchange `training.events`, routing key `seat_released`.
    messages:
      event:
        $ref: '#/components/messages/training.seat_released.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.session_cancelled.v1:
    address: session_cancelled
    title: training.session_cancelled.v1
    description: Exchange `training.events`, routing key `session_cancelled`.
    messages:
      event:
        $ref: '#/components/messages/training.session_cancelled.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
  training.session_moved.v1:
    address: session_moved
    title: training.session_moved.v1
    description: Exchange `training.events`, routing key `session_moved`.
    messages:
      event:
        $ref: '#/components/messages/training.session_moved.v1'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: training.events
          type: topic
          durable: true
          autoDelete: false
          vhost: /
        bindingVersion: 0.3.0
operations:
  access.publishes.access.address_confirmed.v1:
    action: send
    channel:
      $ref: '#/channels/access.address_confirmed.v1'
    messages:
    - $ref: '#/channels/access.address_confirmed.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  access.publishes.access.connection_changed.v1:
    action: send
    channel:
      $ref: '#/channels/access.connection_changed.v1'
    messages:
    - $ref: '#/channels/access.connection_changed.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  access.publishes.access.connection_tokens_revoked.v1:
    action: send
    channel:
      $ref: '#/channels/access.connection_tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.connection_tokens_revoked.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  access.publishes.access.invitation_issued.v1:
    action: send
    channel:
      $ref: '#/channels/access.invitation_issued.v1'
    messages:
    - $ref: '#/channels/access.invitation_issued.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  access.publishes.access.passkey_registered.v1:
    action: send
    channel:
      $ref: '#/channels/access.passkey_registered.v1'
    messages:
    - $ref: '#/channels/access.passkey_registered.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  access.publishes.access.tokens_revoked.v1:
    action: send
    channel:
      $ref: '#/channels/access.tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.tokens_revoked.v1/messages/event'
    tags:
    - name: access
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_attended.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_attended.v1'
    messages:
    - $ref: '#/channels/campaign.activity_attended.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_cancelled.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_cancelled.v1'
    messages:
    - $ref: '#/channels/campaign.activity_cancelled.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_held.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_held.v1'
    messages:
    - $ref: '#/channels/campaign.activity_held.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_moved.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_moved.v1'
    messages:
    - $ref: '#/channels/campaign.activity_moved.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_planned.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_planned.v1'
    messages:
    - $ref: '#/channels/campaign.activity_planned.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.activity_reopened.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.activity_reopened.v1'
    messages:
    - $ref: '#/channels/campaign.activity_reopened.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.area_assigned.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.area_assigned.v1'
    messages:
    - $ref: '#/channels/campaign.area_assigned.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.area_released.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.area_released.v1'
    messages:
    - $ref: '#/channels/campaign.area_released.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.attendance_voided.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.attendance_voided.v1'
    messages:
    - $ref: '#/channels/campaign.attendance_voided.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.board_answer_published.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.board_answer_published.v1'
    messages:
    - $ref: '#/channels/campaign.board_answer_published.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.conference_attended.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.conference_attended.v1'
    messages:
    - $ref: '#/channels/campaign.conference_attended.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.consultation_closed.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.consultation_closed.v1'
    messages:
    - $ref: '#/channels/campaign.consultation_closed.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.consultation_opened.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.consultation_opened.v1'
    messages:
    - $ref: '#/channels/campaign.consultation_opened.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.consultation_withdrawn.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.consultation_withdrawn.v1'
    messages:
    - $ref: '#/channels/campaign.consultation_withdrawn.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.conversation_logged.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.conversation_logged.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_logged.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.conversation_voided.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.conversation_voided.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_voided.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.leader_asked.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.leader_asked.v1'
    messages:
    - $ref: '#/channels/campaign.leader_asked.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.proposal_answered.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.proposal_answered.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_answered.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.proposal_authors_alerted.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.proposal_authors_alerted.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_authors_alerted.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.proposal_received.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.proposal_received.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_received.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.seat_assigned.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.seat_assigned.v1'
    messages:
    - $ref: '#/channels/campaign.seat_assigned.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.seat_released.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.seat_released.v1'
    messages:
    - $ref: '#/channels/campaign.seat_released.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.signup_recorded.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.signup_recorded.v1'
    messages:
    - $ref: '#/channels/campaign.signup_recorded.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.topic_added.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.topic_added.v1'
    messages:
    - $ref: '#/channels/campaign.topic_added.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.visits_logged.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.visits_logged.v1'
    messages:
    - $ref: '#/channels/campaign.visits_logged.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.visits_voided.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.visits_voided.v1'
    messages:
    - $ref: '#/channels/campaign.visits_voided.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  campaign.publishes.campaign.year_counted.v1:
    action: send
    channel:
      $ref: '#/channels/campaign.year_counted.v1'
    messages:
    - $ref: '#/channels/campaign.year_counted.v1/messages/event'
    tags:
    - name: campaign
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  mail.publishes.mail.address_bounced.v1:
    action: send
    channel:
      $ref: '#/channels/mail.address_bounced.v1'
    messages:
    - $ref: '#/channels/mail.address_bounced.v1/messages/event'
    tags:
    - name: mail
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  mail.publishes.mail.call_choice_changed.v1:
    action: send
    channel:
      $ref: '#/channels/mail.call_choice_changed.v1'
    messages:
    - $ref: '#/channels/mail.call_choice_changed.v1/messages/event'
    tags:
    - name: mail
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  mail.publishes.mail.consent_withdrawn.v1:
    action: send
    channel:
      $ref: '#/channels/mail.consent_withdrawn.v1'
    messages:
    - $ref: '#/channels/mail.consent_withdrawn.v1/messages/event'
    tags:
    - name: mail
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  mail.publishes.mail.course_offer_bounced.v1:
    action: send
    channel:
      $ref: '#/channels/mail.course_offer_bounced.v1'
    messages:
    - $ref: '#/channels/mail.course_offer_bounced.v1/messages/event'
    tags:
    - name: mail
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  mail.publishes.mail.course_offered.v1:
    action: send
    channel:
      $ref: '#/channels/mail.course_offered.v1'
    messages:
    - $ref: '#/channels/mail.course_offered.v1/messages/event'
    tags:
    - name: mail
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.address_changed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.address_changed.v1'
    messages:
    - $ref: '#/channels/membership.address_changed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.address_requested.v1:
    action: send
    channel:
      $ref: '#/channels/membership.address_requested.v1'
    messages:
    - $ref: '#/channels/membership.address_requested.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.application_declined.v1:
    action: send
    channel:
      $ref: '#/channels/membership.application_declined.v1'
    messages:
    - $ref: '#/channels/membership.application_declined.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.application_submitted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.application_submitted.v1'
    messages:
    - $ref: '#/channels/membership.application_submitted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.commitment_fulfilled.v1:
    action: send
    channel:
      $ref: '#/channels/membership.commitment_fulfilled.v1'
    messages:
    - $ref: '#/channels/membership.commitment_fulfilled.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.commitment_reopened.v1:
    action: send
    channel:
      $ref: '#/channels/membership.commitment_reopened.v1'
    messages:
    - $ref: '#/channels/membership.commitment_reopened.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.lapses_counted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.lapses_counted.v1'
    messages:
    - $ref: '#/channels/membership.lapses_counted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.list_exported.v1:
    action: send
    channel:
      $ref: '#/channels/membership.list_exported.v1'
    messages:
    - $ref: '#/channels/membership.list_exported.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_confirmed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_confirmed.v1'
    messages:
    - $ref: '#/channels/membership.member_confirmed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_erased.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_erased.v1'
    messages:
    - $ref: '#/channels/membership.member_erased.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_joined.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_joined.v1'
    messages:
    - $ref: '#/channels/membership.member_joined.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_left.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_left.v1'
    messages:
    - $ref: '#/channels/membership.member_left.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_merged.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_transferred.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_transferred.v1'
    messages:
    - $ref: '#/channels/membership.member_transferred.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.member_welcomed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.member_welcomed.v1'
    messages:
    - $ref: '#/channels/membership.member_welcomed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.membership_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.membership_voided.v1'
    messages:
    - $ref: '#/channels/membership.membership_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.mentorship_ended.v1:
    action: send
    channel:
      $ref: '#/channels/membership.mentorship_ended.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_ended.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.mentorship_started.v1:
    action: send
    channel:
      $ref: '#/channels/membership.mentorship_started.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_started.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.mentorship_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.mentorship_voided.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.merge_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.merge_voided.v1'
    messages:
    - $ref: '#/channels/membership.merge_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.opt_out_recorded.v1:
    action: send
    channel:
      $ref: '#/channels/membership.opt_out_recorded.v1'
    messages:
    - $ref: '#/channels/membership.opt_out_recorded.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.panel_answered.v1:
    action: send
    channel:
      $ref: '#/channels/membership.panel_answered.v1'
    messages:
    - $ref: '#/channels/membership.panel_answered.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.panel_sample_drawn.v1:
    action: send
    channel:
      $ref: '#/channels/membership.panel_sample_drawn.v1'
    messages:
    - $ref: '#/channels/membership.panel_sample_drawn.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.petition_outcome_written.v1:
    action: send
    channel:
      $ref: '#/channels/membership.petition_outcome_written.v1'
    messages:
    - $ref: '#/channels/membership.petition_outcome_written.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_ask_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_ask_voided.v1'
    messages:
    - $ref: '#/channels/membership.prospect_ask_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_asked.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_asked.v1'
    messages:
    - $ref: '#/channels/membership.prospect_asked.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_erased.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_erased.v1'
    messages:
    - $ref: '#/channels/membership.prospect_erased.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_linked.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_linked.v1'
    messages:
    - $ref: '#/channels/membership.prospect_linked.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_registered.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_registered.v1'
    messages:
    - $ref: '#/channels/membership.prospect_registered.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_signed_up.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_signed_up.v1'
    messages:
    - $ref: '#/channels/membership.prospect_signed_up.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_signup_withdrawn.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_signup_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_signup_withdrawn.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.prospect_withdrawn.v1:
    action: send
    channel:
      $ref: '#/channels/membership.prospect_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_withdrawn.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.reading_limit_passed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.reading_limit_passed.v1'
    messages:
    - $ref: '#/channels/membership.reading_limit_passed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.report_recipient_alerted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.report_recipient_alerted.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_alerted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.report_recipient_changed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.report_recipient_changed.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_changed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.report_recipient_reset.v1:
    action: send
    channel:
      $ref: '#/channels/membership.report_recipient_reset.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_reset.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.role_ended.v1:
    action: send
    channel:
      $ref: '#/channels/membership.role_ended.v1'
    messages:
    - $ref: '#/channels/membership.role_ended.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.role_started.v1:
    action: send
    channel:
      $ref: '#/channels/membership.role_started.v1'
    messages:
    - $ref: '#/channels/membership.role_started.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.role_term_changed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.role_term_changed.v1'
    messages:
    - $ref: '#/channels/membership.role_term_changed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.role_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.role_voided.v1'
    messages:
    - $ref: '#/channels/membership.role_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.segment_counted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.segment_counted.v1'
    messages:
    - $ref: '#/channels/membership.segment_counted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.signature_submitted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.signature_submitted.v1'
    messages:
    - $ref: '#/channels/membership.signature_submitted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.signatures_counted.v1:
    action: send
    channel:
      $ref: '#/channels/membership.signatures_counted.v1'
    messages:
    - $ref: '#/channels/membership.signatures_counted.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.subscription_requested.v1:
    action: send
    channel:
      $ref: '#/channels/membership.subscription_requested.v1'
    messages:
    - $ref: '#/channels/membership.subscription_requested.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.unit_changed.v1:
    action: send
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.unit_merged.v1:
    action: send
    channel:
      $ref: '#/channels/membership.unit_merged.v1'
    messages:
    - $ref: '#/channels/membership.unit_merged.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.unit_registered.v1:
    action: send
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.publishes.membership.welcome_voided.v1:
    action: send
    channel:
      $ref: '#/channels/membership.welcome_voided.v1'
    messages:
    - $ref: '#/channels/membership.welcome_voided.v1/messages/event'
    tags:
    - name: membership
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  metrics.publishes.metrics.goal_status_changed.v1:
    action: send
    channel:
      $ref: '#/channels/metrics.goal_status_changed.v1'
    messages:
    - $ref: '#/channels/metrics.goal_status_changed.v1/messages/event'
    tags:
    - name: metrics
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  metrics.publishes.metrics.target_broken_down.v1:
    action: send
    channel:
      $ref: '#/channels/metrics.target_broken_down.v1'
    messages:
    - $ref: '#/channels/metrics.target_broken_down.v1/messages/event'
    tags:
    - name: metrics
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.course_completed.v1:
    action: send
    channel:
      $ref: '#/channels/training.course_completed.v1'
    messages:
    - $ref: '#/channels/training.course_completed.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.course_completion_voided.v1:
    action: send
    channel:
      $ref: '#/channels/training.course_completion_voided.v1'
    messages:
    - $ref: '#/channels/training.course_completion_voided.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.enrolment_recorded.v1:
    action: send
    channel:
      $ref: '#/channels/training.enrolment_recorded.v1'
    messages:
    - $ref: '#/channels/training.enrolment_recorded.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_cancelled.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_cancelled.v1'
    messages:
    - $ref: '#/channels/training.obligation_cancelled.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_met.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_met.v1'
    messages:
    - $ref: '#/channels/training.obligation_met.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_moved.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_moved.v1'
    messages:
    - $ref: '#/channels/training.obligation_moved.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_opened.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_opened.v1'
    messages:
    - $ref: '#/channels/training.obligation_opened.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_overdue.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_overdue.v1'
    messages:
    - $ref: '#/channels/training.obligation_overdue.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.obligation_reopened.v1:
    action: send
    channel:
      $ref: '#/channels/training.obligation_reopened.v1'
    messages:
    - $ref: '#/channels/training.obligation_reopened.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.seat_assigned.v1:
    action: send
    channel:
      $ref: '#/channels/training.seat_assigned.v1'
    messages:
    - $ref: '#/channels/training.seat_assigned.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.seat_released.v1:
    action: send
    channel:
      $ref: '#/channels/training.seat_released.v1'
    messages:
    - $ref: '#/channels/training.seat_released.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.session_cancelled.v1:
    action: send
    channel:
      $ref: '#/channels/training.session_cancelled.v1'
    messages:
    - $ref: '#/channels/training.session_cancelled.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  training.publishes.training.session_moved.v1:
    action: send
    channel:
      $ref: '#/channels/training.session_moved.v1'
    messages:
    - $ref: '#/channels/training.session_moved.v1/messages/event'
    tags:
    - name: training
    bindings:
      amqp:
        deliveryMode: 2
        mandatory: true
        bindingVersion: 0.3.0
  membership.follow_confirmations.access.address_confirmed.v1:
    action: receive
    channel:
      $ref: '#/channels/access.address_confirmed.v1'
    messages:
    - $ref: '#/channels/access.address_confirmed.v1/messages/event'
    tags:
    - name: membership
    description: Reads `member_id`, `address_id`.
  mail.report_connections.access.connection_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_changed.v1'
    messages:
    - $ref: '#/channels/access.connection_changed.v1/messages/event'
    tags:
    - name: mail
    description: Reads `name`, `change`, `chair_ids`.
  membership.follow_connections.access.connection_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_changed.v1'
    messages:
    - $ref: '#/channels/access.connection_changed.v1/messages/event'
    tags:
    - name: membership
    description: Reads `change_id`, `name`, `change`, `actor_id`.
  campaign.revoke_connection_tokens.access.connection_tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.connection_tokens_revoked.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `name`, `revoked_at`.
  mail.revoke_connection_tokens.access.connection_tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.connection_tokens_revoked.v1/messages/event'
    tags:
    - name: mail
    description: Reads `name`, `revoked_at`.
  membership.revoke_connection_tokens.access.connection_tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.connection_tokens_revoked.v1/messages/event'
    tags:
    - name: membership
    description: Reads `name`, `revoked_at`.
  training.revoke_connection_tokens.access.connection_tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.connection_tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.connection_tokens_revoked.v1/messages/event'
    tags:
    - name: training
    description: Reads `name`, `revoked_at`.
  membership.follow_invitations.access.invitation_issued.v1:
    action: receive
    channel:
      $ref: '#/channels/access.invitation_issued.v1'
    messages:
    - $ref: '#/channels/access.invitation_issued.v1/messages/event'
    tags:
    - name: membership
    description: Reads `invitation_id`, `member_id`, `unit`, `cause`, `sender_id`.
  mail.warn_of_passkeys.access.passkey_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/access.passkey_registered.v1'
    messages:
    - $ref: '#/channels/access.passkey_registered.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `unit`.
  membership.follow_passkeys.access.passkey_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/access.passkey_registered.v1'
    messages:
    - $ref: '#/channels/access.passkey_registered.v1/messages/event'
    tags:
    - name: membership
    description: Reads `passkey_id`, `member_id`, `unit`.
  campaign.revoke_tokens.access.tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.tokens_revoked.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `revoked_at`, `includes_own`, `kept_units`.
  mail.revoke_tokens.access.tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.tokens_revoked.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `revoked_at`, `includes_own`, `kept_units`.
  membership.revoke_tokens.access.tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.tokens_revoked.v1/messages/event'
    tags:
    - name: membership
    description: Reads `member_id`, `revoked_at`, `includes_own`, `kept_units`.
  training.revoke_tokens.access.tokens_revoked.v1:
    action: receive
    channel:
      $ref: '#/channels/access.tokens_revoked.v1'
    messages:
    - $ref: '#/channels/access.tokens_revoked.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `revoked_at`, `includes_own`, `kept_units`.
  membership.follow_activities.campaign.activity_attended.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_attended.v1'
    messages:
    - $ref: '#/channels/campaign.activity_attended.v1/messages/event'
    tags:
    - name: membership
    description: Reads `member_id`, `held_on`.
  mail.announce_cancelled_activities.campaign.activity_cancelled.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_cancelled.v1'
    messages:
    - $ref: '#/channels/campaign.activity_cancelled.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`.
  metrics.count_activities.campaign.activity_cancelled.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_cancelled.v1'
    messages:
    - $ref: '#/channels/campaign.activity_cancelled.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `activity_id`, `kind`, `held_on`, `members`, `guests`, `version`.
  membership.count_activities.campaign.activity_held.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_held.v1'
    messages:
    - $ref: '#/channels/campaign.activity_held.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `held_on`, `kind`, `open`, `corrected`.
  metrics.count_activities.campaign.activity_held.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_held.v1'
    messages:
    - $ref: '#/channels/campaign.activity_held.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `activity_id`, `kind`, `held_on`, `members`, `guests`, `version`.
  mail.announce_moved_activities.campaign.activity_moved.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_moved.v1'
    messages:
    - $ref: '#/channels/campaign.activity_moved.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`.
  membership.take_back_activities.campaign.activity_reopened.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_reopened.v1'
    messages:
    - $ref: '#/channels/campaign.activity_reopened.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `held_on`, `kind`, `open`.
  metrics.count_activities.campaign.activity_reopened.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.activity_reopened.v1'
    messages:
    - $ref: '#/channels/campaign.activity_reopened.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `activity_id`, `kind`, `held_on`, `members`, `guests`, `version`.
  membership.follow_voided_attendance.campaign.attendance_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.attendance_voided.v1'
    messages:
    - $ref: '#/channels/campaign.attendance_voided.v1/messages/event'
    tags:
    - name: membership
    description: Reads `member_id`, `held_on`.
  mail.send_board_answers.campaign.board_answer_published.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.board_answer_published.v1'
    messages:
    - $ref: '#/channels/campaign.board_answer_published.v1/messages/event'
    tags:
    - name: mail
    description: Reads `consultation_id`, `unit`, `units`, `opened_at`.
  metrics.count.campaign.board_answer_published.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.board_answer_published.v1'
    messages:
    - $ref: '#/channels/campaign.board_answer_published.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `answered_on`, `on_time`.
  membership.count_attendance.campaign.conference_attended.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conference_attended.v1'
    messages:
    - $ref: '#/channels/campaign.conference_attended.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `held_on`.
  metrics.count.campaign.conference_attended.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conference_attended.v1'
    messages:
    - $ref: '#/channels/campaign.conference_attended.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `held_on`.
  membership.count_conversations.campaign.conversation_logged.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conversation_logged.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_logged.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `held_on`.
  metrics.count.campaign.conversation_logged.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conversation_logged.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_logged.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `arena`, `held_on`, `count`.
  membership.take_back_conversations.campaign.conversation_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conversation_voided.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_voided.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `held_on`.
  metrics.count.campaign.conversation_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.conversation_voided.v1'
    messages:
    - $ref: '#/channels/campaign.conversation_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `arena`, `held_on`, `count`.
  mail.ask_leaders.campaign.leader_asked.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.leader_asked.v1'
    messages:
    - $ref: '#/channels/campaign.leader_asked.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`, `member_id`.
  metrics.count_others.campaign.proposal_answered.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.proposal_answered.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_answered.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `source`, `answered_on`.
  mail.notify_authors.campaign.proposal_authors_alerted.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.proposal_authors_alerted.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_authors_alerted.v1/messages/event'
    tags:
    - name: mail
    description: Reads `proposal_ids`.
  metrics.count_others.campaign.proposal_received.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.proposal_received.v1'
    messages:
    - $ref: '#/channels/campaign.proposal_received.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `source`.
  mail.confirm_signups.campaign.seat_assigned.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.seat_assigned.v1'
    messages:
    - $ref: '#/channels/campaign.seat_assigned.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`, `member_id`, `prospect_id`.
  mail.confirm_signups.campaign.seat_released.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.seat_released.v1'
    messages:
    - $ref: '#/channels/campaign.seat_released.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`, `member_id`, `prospect_id`, `seat_changes`.
  mail.confirm_signups.campaign.signup_recorded.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.signup_recorded.v1'
    messages:
    - $ref: '#/channels/campaign.signup_recorded.v1/messages/event'
    tags:
    - name: mail
    description: Reads `activity_id`, `activity_ids`, `member_id`, `prospect_id`, `waiting`.
  membership.add_topics.campaign.topic_added.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.topic_added.v1'
    messages:
    - $ref: '#/channels/campaign.topic_added.v1/messages/event'
    tags:
    - name: membership
    description: Reads `word`.
  metrics.count_years.campaign.year_counted.v1:
    action: receive
    channel:
      $ref: '#/channels/campaign.year_counted.v1'
    messages:
    - $ref: '#/channels/campaign.year_counted.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `year`, `volunteers`, `workplaces`, `version`.
  membership.follow_bounces.mail.address_bounced.v1:
    action: receive
    channel:
      $ref: '#/channels/mail.address_bounced.v1'
    messages:
    - $ref: '#/channels/mail.address_bounced.v1/messages/event'
    tags:
    - name: membership
    description: Reads `person_id`, `address_id`, `since`.
  membership.follow_call_choices.mail.call_choice_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/mail.call_choice_changed.v1'
    messages:
    - $ref: '#/channels/mail.call_choice_changed.v1/messages/event'
    tags:
    - name: membership
    description: Reads `person_id`, `do_not_call`, `version`.
  membership.follow_withdrawals.mail.consent_withdrawn.v1:
    action: receive
    channel:
      $ref: '#/channels/mail.consent_withdrawn.v1'
    messages:
    - $ref: '#/channels/mail.consent_withdrawn.v1/messages/event'
    tags:
    - name: membership
    description: Reads `prospect_id`, `address_id`.
  training.withdraw_bounced_offers.mail.course_offer_bounced.v1:
    action: receive
    channel:
      $ref: '#/channels/mail.course_offer_bounced.v1'
    messages:
    - $ref: '#/channels/mail.course_offer_bounced.v1/messages/event'
    tags:
    - name: training
    description: Reads `offer_id`, `member_id`, `session_id`, `offered_on`.
  training.record_mailed_offers.mail.course_offered.v1:
    action: receive
    channel:
      $ref: '#/channels/mail.course_offered.v1'
    messages:
    - $ref: '#/channels/mail.course_offered.v1/messages/event'
    tags:
    - name: training
    description: Reads `offer_id`, `member_id`, `session_id`, `offered_on`.
  access.sign_out_former_addresses.membership.address_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.address_changed.v1'
    messages:
    - $ref: '#/channels/membership.address_changed.v1/messages/event'
    tags:
    - name: access
    description: Reads `member_id`, `cause`.
  campaign.follow_addresses.membership.address_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.address_changed.v1'
    messages:
    - $ref: '#/channels/membership.address_changed.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `is_imposed`.
  mail.warn_former_addresses.membership.address_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.address_changed.v1'
    messages:
    - $ref: '#/channels/membership.address_changed.v1/messages/event'
    tags:
    - name: mail
    description: Reads `change_id`, `had_address`, `cause`.
  mail.send_address_codes.membership.address_requested.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.address_requested.v1'
    messages:
    - $ref: '#/channels/membership.address_requested.v1/messages/event'
    tags:
    - name: mail
    description: Reads `request_id`, `member_id`.
  mail.notify_declined_applicants.membership.application_declined.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.application_declined.v1'
    messages:
    - $ref: '#/channels/membership.application_declined.v1/messages/event'
    tags:
    - name: mail
    description: Reads `application_id`.
  mail.confirm_applications.membership.application_submitted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.application_submitted.v1'
    messages:
    - $ref: '#/channels/membership.application_submitted.v1/messages/event'
    tags:
    - name: mail
    description: Reads `application_id`.
  metrics.count_commitments.membership.commitment_fulfilled.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.commitment_fulfilled.v1'
    messages:
    - $ref: '#/channels/membership.commitment_fulfilled.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `key`, `fulfilled_on`.
  metrics.count_commitments.membership.commitment_reopened.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.commitment_reopened.v1'
    messages:
    - $ref: '#/channels/membership.commitment_reopened.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `key`, `reopened_on`.
  metrics.count_others.membership.lapses_counted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.lapses_counted.v1'
    messages:
    - $ref: '#/channels/membership.lapses_counted.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `month`, `unrenewed`, `lapsed`.
  mail.report_exports.membership.list_exported.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.list_exported.v1'
    messages:
    - $ref: '#/channels/membership.list_exported.v1/messages/event'
    tags:
    - name: mail
    description: Reads `unit`, `day`, `chair_ids`.
  campaign.confirm_members.membership.member_confirmed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_confirmed.v1'
    messages:
    - $ref: '#/channels/membership.member_confirmed.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `confirmed_at`.
  access.sync_roles.membership.member_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_erased.v1'
    messages:
    - $ref: '#/channels/membership.member_erased.v1/messages/event'
    tags:
    - name: access
    description: Reads `member_id`.
  campaign.forget_members.membership.member_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_erased.v1'
    messages:
    - $ref: '#/channels/membership.member_erased.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`.
  mail.merge_and_erase_members.membership.member_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_erased.v1'
    messages:
    - $ref: '#/channels/membership.member_erased.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`.
  training.erase_members.membership.member_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_erased.v1'
    messages:
    - $ref: '#/channels/membership.member_erased.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`.
  campaign.store_new_memberships.membership.member_joined.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_joined.v1'
    messages:
    - $ref: '#/channels/membership.member_joined.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `revision`, `unit`, `joined_on`, `previous_left_on`, `confirmed_at`,
      `prospect_id`.
  mail.welcome_members.membership.member_joined.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_joined.v1'
    messages:
    - $ref: '#/channels/membership.member_joined.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `joined_on`, `previous_left_on`, `revision`, `prospect_id`, `imported`.
  metrics.count.membership.member_joined.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_joined.v1'
    messages:
    - $ref: '#/channels/membership.member_joined.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `joined_on`, `source`, `previous_left_on`, `imported_on`, `was_prospect`.
  training.open_obligations.membership.member_joined.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_joined.v1'
    messages:
    - $ref: '#/channels/membership.member_joined.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `revision`, `unit`, `joined_on`, `previous_left_on`, `source`, `has_code_name`,
      `imported`, `imported_on`.
  access.sign_out_former_members.membership.member_left.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_left.v1'
    messages:
    - $ref: '#/channels/membership.member_left.v1/messages/event'
    tags:
    - name: access
    description: Reads `member_id`, `rejoined`.
  campaign.store_departures.membership.member_left.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_left.v1'
    messages:
    - $ref: '#/channels/membership.member_left.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `revision`, `left_on`, `rejoined`.
  metrics.count.membership.member_left.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_left.v1'
    messages:
    - $ref: '#/channels/membership.member_left.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `left_on`, `reason`.
  training.cancel_obligations.membership.member_left.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_left.v1'
    messages:
    - $ref: '#/channels/membership.member_left.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `revision`, `left_on`, `rejoined`.
  access.merge_members.membership.member_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: access
    description: Reads `member_id`.
  campaign.merge_members.membership.member_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `into_id`, `revision`.
  mail.merge_and_erase_members.membership.member_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `into_id`, `revision`.
  metrics.count_merges.membership.member_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `member_id`, `into_id`, `revision`, `unit`, `joined_on`, `source`, `previous_left_on`,
      `imported_on`, `transfers`, `left_unit`, `left_on`, `reason`.
  training.merge_members.membership.member_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_merged.v1'
    messages:
    - $ref: '#/channels/membership.member_merged.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `into_id`, `revision`.
  campaign.store_transfers.membership.member_transferred.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_transferred.v1'
    messages:
    - $ref: '#/channels/membership.member_transferred.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `revision`, `to_unit`, `on`.
  metrics.count.membership.member_transferred.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_transferred.v1'
    messages:
    - $ref: '#/channels/membership.member_transferred.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `from_unit`, `to_unit`, `on`.
  training.move_obligations.membership.member_transferred.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_transferred.v1'
    messages:
    - $ref: '#/channels/membership.member_transferred.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `revision`, `to_unit`, `on`.
  metrics.count.membership.member_welcomed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.member_welcomed.v1'
    messages:
    - $ref: '#/channels/membership.member_welcomed.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `joined_on`.
  metrics.count.membership.membership_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.membership_voided.v1'
    messages:
    - $ref: '#/channels/membership.membership_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `joined_on`, `source`, `previous_left_on`, `imported_on`, `was_prospect`,
      `transfers`, `left_unit`, `left_on`, `reason`.
  metrics.count_others.membership.mentorship_ended.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.mentorship_ended.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_ended.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `ended_on`.
  metrics.count_others.membership.mentorship_started.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.mentorship_started.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_started.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `started_on`.
  metrics.count_others.membership.mentorship_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.mentorship_voided.v1'
    messages:
    - $ref: '#/channels/membership.mentorship_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `ended_on`, `started_on`.
  campaign.void_merges.membership.merge_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.merge_voided.v1'
    messages:
    - $ref: '#/channels/membership.merge_voided.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `member_id`, `into_id`, `revision`.
  mail.merge_and_erase_members.membership.merge_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.merge_voided.v1'
    messages:
    - $ref: '#/channels/membership.merge_voided.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `into_id`, `revision`.
  metrics.void_merges.membership.merge_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.merge_voided.v1'
    messages:
    - $ref: '#/channels/membership.merge_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `member_id`, `into_id`, `revision`.
  training.void_merges.membership.merge_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.merge_voided.v1'
    messages:
    - $ref: '#/channels/membership.merge_voided.v1/messages/event'
    tags:
    - name: training
    description: Reads `member_id`, `into_id`, `revision`.
  mail.merge_and_erase_members.membership.opt_out_recorded.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.opt_out_recorded.v1'
    messages:
    - $ref: '#/channels/membership.opt_out_recorded.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`, `channel`, `recorded_at`.
  metrics.count_panel.membership.panel_answered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.panel_answered.v1'
    messages:
    - $ref: '#/channels/membership.panel_answered.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `wave_id`, `closed_on`, `participated`, `rewarding`, `voice_matters`, `influence_local`,
      `influence_regional`, `influence_national`.
  mail.invite_panel.membership.panel_sample_drawn.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.panel_sample_drawn.v1'
    messages:
    - $ref: '#/channels/membership.panel_sample_drawn.v1/messages/event'
    tags:
    - name: mail
    description: Reads `wave_id`, `draw_id`.
  mail.notify_signers.membership.petition_outcome_written.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.petition_outcome_written.v1'
    messages:
    - $ref: '#/channels/membership.petition_outcome_written.v1/messages/event'
    tags:
    - name: mail
    description: Reads `signature_ids`.
  metrics.count_asks.membership.prospect_ask_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_ask_voided.v1'
    messages:
    - $ref: '#/channels/membership.prospect_ask_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `prospect_id`, `asked_on`.
  metrics.count_asks.membership.prospect_asked.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_asked.v1'
    messages:
    - $ref: '#/channels/membership.prospect_asked.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `prospect_id`, `asked_on`.
  campaign.forget_prospects.membership.prospect_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_erased.v1'
    messages:
    - $ref: '#/channels/membership.prospect_erased.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `prospect_id`.
  mail.erase_prospects.membership.prospect_erased.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_erased.v1'
    messages:
    - $ref: '#/channels/membership.prospect_erased.v1/messages/event'
    tags:
    - name: mail
    description: Reads `prospect_id`.
  campaign.follow_prospects.membership.prospect_linked.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_linked.v1'
    messages:
    - $ref: '#/channels/membership.prospect_linked.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `prospect_id`, `member_id`.
  mail.follow_prospects.membership.prospect_linked.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_linked.v1'
    messages:
    - $ref: '#/channels/membership.prospect_linked.v1/messages/event'
    tags:
    - name: mail
    description: Reads `prospect_id`, `member_id`.
  metrics.count_others.membership.prospect_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_registered.v1'
    messages:
    - $ref: '#/channels/membership.prospect_registered.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `source`, `registered_on`.
  campaign.sign_up_prospects.membership.prospect_signed_up.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_signed_up.v1'
    messages:
    - $ref: '#/channels/membership.prospect_signed_up.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `activity_id`, `signup_id`, `prospect_id`, `series`.
  campaign.withdraw_public_signups.membership.prospect_signup_withdrawn.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_signup_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_signup_withdrawn.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `activity_id`, `signup_id`.
  campaign.forget_prospects.membership.prospect_withdrawn.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_withdrawn.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `prospect_id`.
  mail.erase_prospects.membership.prospect_withdrawn.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_withdrawn.v1/messages/event'
    tags:
    - name: mail
    description: Reads `prospect_id`.
  metrics.count_others.membership.prospect_withdrawn.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.prospect_withdrawn.v1'
    messages:
    - $ref: '#/channels/membership.prospect_withdrawn.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `source`, `registered_on`, `asked_on`.
  mail.warn_chairs.membership.reading_limit_passed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.reading_limit_passed.v1'
    messages:
    - $ref: '#/channels/membership.reading_limit_passed.v1/messages/event'
    tags:
    - name: mail
    description: Reads `unit`, `day`, `chair_ids`.
  mail.alert_recipients.membership.report_recipient_alerted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.report_recipient_alerted.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_alerted.v1/messages/event'
    tags:
    - name: mail
    description: Reads `member_id`.
  access.sync_roles.membership.report_recipient_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.report_recipient_changed.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_changed.v1/messages/event'
    tags:
    - name: access
    description: Reads `member_id`, `is_recipient`.
  mail.warn_recipients.membership.report_recipient_reset.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.report_recipient_reset.v1'
    messages:
    - $ref: '#/channels/membership.report_recipient_reset.v1/messages/event'
    tags:
    - name: mail
    description: Reads `partner_ids`.
  access.sync_roles.membership.role_ended.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_ended.v1'
    messages:
    - $ref: '#/channels/membership.role_ended.v1/messages/event'
    tags:
    - name: access
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `ended_on`.
  campaign.follow_boards.membership.role_ended.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_ended.v1'
    messages:
    - $ref: '#/channels/membership.role_ended.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `ended_on`, `sphere`.
  metrics.count_roles.membership.role_ended.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_ended.v1'
    messages:
    - $ref: '#/channels/membership.role_ended.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `ended_on`.
  training.follow_offices.membership.role_ended.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_ended.v1'
    messages:
    - $ref: '#/channels/membership.role_ended.v1/messages/event'
    tags:
    - name: training
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `ended_on`.
  access.sync_roles.membership.role_started.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_started.v1'
    messages:
    - $ref: '#/channels/membership.role_started.v1/messages/event'
    tags:
    - name: access
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `started_on`, `veteran`,
      `uninvited`.
  campaign.follow_boards.membership.role_started.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_started.v1'
    messages:
    - $ref: '#/channels/membership.role_started.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `started_on`, `veteran`,
      `sphere`.
  metrics.count_roles.membership.role_started.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_started.v1'
    messages:
    - $ref: '#/channels/membership.role_started.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `started_on`, `veteran`,
      `first`, `days_since_joined`.
  training.follow_offices.membership.role_started.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_started.v1'
    messages:
    - $ref: '#/channels/membership.role_started.v1/messages/event'
    tags:
    - name: training
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `started_on`, `veteran`.
  metrics.count_roles.membership.role_term_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_term_changed.v1'
    messages:
    - $ref: '#/channels/membership.role_term_changed.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `term_changes`.
  training.follow_offices.membership.role_term_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_term_changed.v1'
    messages:
    - $ref: '#/channels/membership.role_term_changed.v1/messages/event'
    tags:
    - name: training
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `term_changes`.
  access.sync_roles.membership.role_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_voided.v1'
    messages:
    - $ref: '#/channels/membership.role_voided.v1/messages/event'
    tags:
    - name: access
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`.
  campaign.follow_boards.membership.role_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_voided.v1'
    messages:
    - $ref: '#/channels/membership.role_voided.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `sphere`.
  metrics.count_roles.membership.role_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_voided.v1'
    messages:
    - $ref: '#/channels/membership.role_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`, `started_on`, `veteran`,
      `first`, `days_since_joined`.
  training.follow_offices.membership.role_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.role_voided.v1'
    messages:
    - $ref: '#/channels/membership.role_voided.v1/messages/event'
    tags:
    - name: training
    description: Reads `role_id`, `member_id`, `unit`, `role`, `revision`, `elected`.
  metrics.count_segments.membership.segment_counted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.segment_counted.v1'
    messages:
    - $ref: '#/channels/membership.segment_counted.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `on`, `segment`, `count`.
  mail.send_signature_codes.membership.signature_submitted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.signature_submitted.v1'
    messages:
    - $ref: '#/channels/membership.signature_submitted.v1/messages/event'
    tags:
    - name: mail
    description: Reads `signature_id`.
  metrics.count_others.membership.signatures_counted.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.signatures_counted.v1'
    messages:
    - $ref: '#/channels/membership.signatures_counted.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `counted_on`, `change`.
  mail.confirm_subscriptions.membership.subscription_requested.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.subscription_requested.v1'
    messages:
    - $ref: '#/channels/membership.subscription_requested.v1/messages/event'
    tags:
    - name: mail
    description: Reads `prospect_id`.
  access.copy_units.membership.unit_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: access
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  campaign.copy_units.membership.unit_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  mail.copy_units.membership.unit_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: mail
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  metrics.place_units.membership.unit_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  training.copy_units.membership.unit_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_changed.v1'
    messages:
    - $ref: '#/channels/membership.unit_changed.v1/messages/event'
    tags:
    - name: training
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  campaign.hand_over_unit.membership.unit_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_merged.v1'
    messages:
    - $ref: '#/channels/membership.unit_merged.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `code`, `into`, `merged_on`.
  mail.hand_over_unit.membership.unit_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_merged.v1'
    messages:
    - $ref: '#/channels/membership.unit_merged.v1/messages/event'
    tags:
    - name: mail
    description: Reads `code`, `into`, `merged_on`.
  metrics.note_unit_merges.membership.unit_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_merged.v1'
    messages:
    - $ref: '#/channels/membership.unit_merged.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `code`, `into`, `merged_on`.
  training.hand_over_courses.membership.unit_merged.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_merged.v1'
    messages:
    - $ref: '#/channels/membership.unit_merged.v1/messages/event'
    tags:
    - name: training
    description: Reads `code`, `into`, `merged_on`.
  access.copy_units.membership.unit_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: access
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  campaign.copy_units.membership.unit_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: campaign
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  mail.copy_units.membership.unit_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: mail
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  metrics.place_units.membership.unit_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  training.copy_units.membership.unit_registered.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.unit_registered.v1'
    messages:
    - $ref: '#/channels/membership.unit_registered.v1/messages/event'
    tags:
    - name: training
    description: Reads `code`, `name`, `kind`, `parent`, `population`, `open`, `version`, `valid_from`.
  metrics.count.membership.welcome_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/membership.welcome_voided.v1'
    messages:
    - $ref: '#/channels/membership.welcome_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `joined_on`.
  membership.count_targets.metrics.goal_status_changed.v1:
    action: receive
    channel:
      $ref: '#/channels/metrics.goal_status_changed.v1'
    messages:
    - $ref: '#/channels/metrics.goal_status_changed.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `goal`, `year`, `status`, `carried_from`.
  membership.count_breakdowns.metrics.target_broken_down.v1:
    action: receive
    channel:
      $ref: '#/channels/metrics.target_broken_down.v1'
    messages:
    - $ref: '#/channels/metrics.target_broken_down.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `year`.
  membership.follow_courses.training.course_completed.v1:
    action: receive
    channel:
      $ref: '#/channels/training.course_completed.v1'
    messages:
    - $ref: '#/channels/training.course_completed.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `kind`, `completed_on`, `member_id`.
  metrics.count.training.course_completed.v1:
    action: receive
    channel:
      $ref: '#/channels/training.course_completed.v1'
    messages:
    - $ref: '#/channels/training.course_completed.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `kind`, `completed_on`.
  membership.follow_voided_courses.training.course_completion_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/training.course_completion_voided.v1'
    messages:
    - $ref: '#/channels/training.course_completion_voided.v1/messages/event'
    tags:
    - name: membership
    description: Reads `unit`, `kind`, `completed_on`, `member_id`.
  metrics.count.training.course_completion_voided.v1:
    action: receive
    channel:
      $ref: '#/channels/training.course_completion_voided.v1'
    messages:
    - $ref: '#/channels/training.course_completion_voided.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `kind`, `completed_on`.
  mail.confirm_enrolments.training.enrolment_recorded.v1:
    action: receive
    channel:
      $ref: '#/channels/training.enrolment_recorded.v1'
    messages:
    - $ref: '#/channels/training.enrolment_recorded.v1/messages/event'
    tags:
    - name: mail
    description: Reads `session_id`, `member_id`, `waiting`.
  metrics.count_obligations.training.obligation_cancelled.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_cancelled.v1'
    messages:
    - $ref: '#/channels/training.obligation_cancelled.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  membership.follow_obligations.training.obligation_met.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_met.v1'
    messages:
    - $ref: '#/channels/training.obligation_met.v1/messages/event'
    tags:
    - name: membership
    description: Reads `obligation_id`, `member_id`, `kind`, `opened_on`, `version`, `due_on`, `offered_on`.
  metrics.count_obligations.training.obligation_met.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_met.v1'
    messages:
    - $ref: '#/channels/training.obligation_met.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  metrics.count_obligations.training.obligation_moved.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_moved.v1'
    messages:
    - $ref: '#/channels/training.obligation_moved.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  membership.follow_obligations.training.obligation_opened.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_opened.v1'
    messages:
    - $ref: '#/channels/training.obligation_opened.v1/messages/event'
    tags:
    - name: membership
    description: Reads `obligation_id`, `member_id`, `kind`, `opened_on`, `version`, `due_on`, `offered_on`.
  metrics.count_obligations.training.obligation_opened.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_opened.v1'
    messages:
    - $ref: '#/channels/training.obligation_opened.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  metrics.count_obligations.training.obligation_overdue.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_overdue.v1'
    messages:
    - $ref: '#/channels/training.obligation_overdue.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  membership.follow_obligations.training.obligation_reopened.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_reopened.v1'
    messages:
    - $ref: '#/channels/training.obligation_reopened.v1/messages/event'
    tags:
    - name: membership
    description: Reads `obligation_id`, `member_id`, `kind`, `opened_on`, `version`, `due_on`, `offered_on`.
  metrics.count_obligations.training.obligation_reopened.v1:
    action: receive
    channel:
      $ref: '#/channels/training.obligation_reopened.v1'
    messages:
    - $ref: '#/channels/training.obligation_reopened.v1/messages/event'
    tags:
    - name: metrics
    description: Reads `unit`, `obligation_id`, `member_id`, `kind`, `due_on`, `offered_on`, `completed_on`,
      `on_time`, `version`.
  mail.confirm_enrolments.training.seat_assigned.v1:
    action: receive
    channel:
      $ref: '#/channels/training.seat_assigned.v1'
    messages:
    - $ref: '#/channels/training.seat_assigned.v1/messages/event'
    tags:
    - name: mail
    description: Reads `session_id`, `member_id`.
  mail.confirm_enrolments.training.seat_released.v1:
    action: receive
    channel:
      $ref: '#/channels/training.seat_released.v1'
    messages:
    - $ref: '#/channels/training.seat_released.v1/messages/event'
    tags:
    - name: mail
    description: Reads `session_id`, `member_id`, `seat_changes`.
  mail.announce_cancelled_sessions.training.session_cancelled.v1:
    action: receive
    channel:
      $ref: '#/channels/training.session_cancelled.v1'
    messages:
    - $ref: '#/channels/training.session_cancelled.v1/messages/event'
    tags:
    - name: mail
    description: Reads `session_id`.
  mail.announce_moved_sessions.training.session_moved.v1:
    action: receive
    channel:
      $ref: '#/channels/training.session_moved.v1'
    messages:
    - $ref: '#/channels/training.session_moved.v1/messages/event'
    tags:
    - name: mail
    description: Reads `session_id`.
components:
  messages:
    access.address_confirmed.v1:
      name: access.address_confirmed.v1
      title: address_confirmed
      summary: 'A member''s e-mail address that used to bounce works again: a code sent to it was entered.'
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.address_confirmed.v1
            dataschema:
              const: urn:samtal:access.address_confirmed.v1
            data:
              $ref: '#/components/schemas/access.address_confirmed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.address_confirmed.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.address_confirmed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            address_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    access.connection_changed.v1:
      name: access.connection_changed.v1
      title: connection_changed
      summary: An external system's access to Samtal was granted, changed, suspended or revoked.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.connection_changed.v1
            dataschema:
              const: urn:samtal:access.connection_changed.v1
            data:
              $ref: '#/components/schemas/access.connection_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.connection_changed.v1
          subject: connection/fee_system
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.connection_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            change_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            name: fee_system
            change: created
            actor_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            chair_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    access.connection_tokens_revoked.v1:
      name: access.connection_tokens_revoked.v1
      title: connection_tokens_revoked
      summary: All tokens issued to the external system `name` before `revoked_at` were revoked.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.connection_tokens_revoked.v1
            dataschema:
              const: urn:samtal:access.connection_tokens_revoked.v1
            data:
              $ref: '#/components/schemas/access.connection_tokens_revoked.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.connection_tokens_revoked.v1
          subject: connection/fee_system
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.connection_tokens_revoked.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            name: fee_system
            revoked_at: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    access.invitation_issued.v1:
      name: access.invitation_issued.v1
      title: invitation_issued
      summary: A member was invited to register a passkey for their roles in `unit` and below.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.invitation_issued.v1
            dataschema:
              const: urn:samtal:access.invitation_issued.v1
            data:
              $ref: '#/components/schemas/access.invitation_issued.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.invitation_issued.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.invitation_issued.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            invitation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            cause: appointment
            sender_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    access.passkey_registered.v1:
      name: access.passkey_registered.v1
      title: passkey_registered
      summary: A member registered a passkey that gives access to their roles in `unit` and below.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.passkey_registered.v1
            dataschema:
              const: urn:samtal:access.passkey_registered.v1
            data:
              $ref: '#/components/schemas/access.passkey_registered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.passkey_registered.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.passkey_registered.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            passkey_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    access.tokens_revoked.v1:
      name: access.tokens_revoked.v1
      title: tokens_revoked
      summary: A member's tokens were revoked, as their e-mail address, role or passkeys became invalid.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /access
            type:
              const: access.tokens_revoked.v1
            dataschema:
              const: urn:samtal:access.tokens_revoked.v1
            data:
              $ref: '#/components/schemas/access.tokens_revoked.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /access
          type: access.tokens_revoked.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:access.tokens_revoked.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            revoked_at: '2026-05-01T16:20:31.482913Z'
            includes_own: false
            kept_units:
            - '1280'
            - SE
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_attended.v1:
      name: campaign.activity_attended.v1
      title: activity_attended
      summary: A member attended a unit's activity, possibly as a guest before they joined the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_attended.v1
            dataschema:
              const: urn:samtal:campaign.activity_attended.v1
            data:
              $ref: '#/components/schemas/campaign.activity_attended.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_attended.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_attended.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            held_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_cancelled.v1:
      name: campaign.activity_cancelled.v1
      title: activity_cancelled
      summary: An activity was cancelled.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_cancelled.v1
            dataschema:
              const: urn:samtal:campaign.activity_cancelled.v1
            data:
              $ref: '#/components/schemas/campaign.activity_cancelled.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_cancelled.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_cancelled.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            unit: '1280'
            kind: theme_meeting
            mode: physical
            open: false
            held_on: '2026-05-01'
            members: 0
            guests: 0
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_held.v1:
      name: campaign.activity_held.v1
      title: activity_held
      summary: An activity was held, or its attendance was corrected afterwards.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_held.v1
            dataschema:
              const: urn:samtal:campaign.activity_held.v1
            data:
              $ref: '#/components/schemas/campaign.activity_held.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_held.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_held.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: theme_meeting
            mode: physical
            open: false
            held_on: '2026-05-01'
            members: 0
            guests: 0
            version: 1
            corrected: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_moved.v1:
      name: campaign.activity_moved.v1
      title: activity_moved
      summary: An activity's time, place, link or `mode` changed, or its cancellation was undone.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_moved.v1
            dataschema:
              const: urn:samtal:campaign.activity_moved.v1
            data:
              $ref: '#/components/schemas/campaign.activity_moved.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_moved.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_moved.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_planned.v1:
      name: campaign.activity_planned.v1
      title: activity_planned
      summary: An activity was planned, changed, or restored after a cancellation.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_planned.v1
            dataschema:
              const: urn:samtal:campaign.activity_planned.v1
            data:
              $ref: '#/components/schemas/campaign.activity_planned.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_planned.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_planned.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: theme_meeting
            mode: physical
            open: false
            held_on: '2026-05-01'
            members: 0
            guests: 0
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.activity_reopened.v1:
      name: campaign.activity_reopened.v1
      title: activity_reopened
      summary: An activity was marked as held by mistake, and now counts as planned again.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.activity_reopened.v1
            dataschema:
              const: urn:samtal:campaign.activity_reopened.v1
            data:
              $ref: '#/components/schemas/campaign.activity_reopened.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.activity_reopened.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.activity_reopened.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: theme_meeting
            mode: physical
            open: false
            held_on: '2026-05-01'
            members: 0
            guests: 0
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.area_assigned.v1:
      name: campaign.area_assigned.v1
      title: area_assigned
      summary: A door-knocking area was assigned to a volunteer.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.area_assigned.v1
            dataschema:
              const: urn:samtal:campaign.area_assigned.v1
            data:
              $ref: '#/components/schemas/campaign.area_assigned.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.area_assigned.v1
          subject: area/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.area_assigned.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            area_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            assignment_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            mode: visits
            round: 1
            until: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.area_released.v1:
      name: campaign.area_released.v1
      title: area_released
      summary: A door-knocking area is free again, because its assignment was released or expired.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.area_released.v1
            dataschema:
              const: urn:samtal:campaign.area_released.v1
            data:
              $ref: '#/components/schemas/campaign.area_released.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.area_released.v1
          subject: area/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.area_released.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            area_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            assignment_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            mode: visits
            round: 1
            reason: released
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.attendance_voided.v1:
      name: campaign.attendance_voided.v1
      title: attendance_voided
      summary: A member's attendance at an activity was voided, because it was a mistake or a duplicate.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.attendance_voided.v1
            dataschema:
              const: urn:samtal:campaign.attendance_voided.v1
            data:
              $ref: '#/components/schemas/campaign.attendance_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.attendance_voided.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.attendance_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            held_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.board_answer_published.v1:
      name: campaign.board_answer_published.v1
      title: board_answer_published
      summary: A unit's board published its response to the result of a consultation (a poll of members).
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.board_answer_published.v1
            dataschema:
              const: urn:samtal:campaign.board_answer_published.v1
            data:
              $ref: '#/components/schemas/campaign.board_answer_published.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.board_answer_published.v1
          subject: consultation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.board_answer_published.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            consultation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            units:
            - '1280'
            - SE
            opened_at: '2026-05-01T16:20:31.482913Z'
            answered_on: '2026-05-01'
            on_time: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.conference_attended.v1:
      name: campaign.conference_attended.v1
      title: conference_attended
      summary: A branch or a district attended the yearly conference. Published once per unit.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.conference_attended.v1
            dataschema:
              const: urn:samtal:campaign.conference_attended.v1
            data:
              $ref: '#/components/schemas/campaign.conference_attended.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.conference_attended.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.conference_attended.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            held_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.consultation_closed.v1:
      name: campaign.consultation_closed.v1
      title: consultation_closed
      summary: A consultation (a poll of members) has closed. `results` covers the party and each district.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.consultation_closed.v1
            dataschema:
              const: urn:samtal:campaign.consultation_closed.v1
            data:
              $ref: '#/components/schemas/campaign.consultation_closed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.consultation_closed.v1
          subject: consultation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.consultation_closed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            consultation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            answers: 0
            results:
            - unit: '1280'
              option: 0
              count: 0
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.consultation_opened.v1:
      name: campaign.consultation_opened.v1
      title: consultation_opened
      summary: A unit's consultation (a poll of members) opened for answers.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.consultation_opened.v1
            dataschema:
              const: urn:samtal:campaign.consultation_opened.v1
            data:
              $ref: '#/components/schemas/campaign.consultation_opened.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.consultation_opened.v1
          subject: consultation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.consultation_opened.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            consultation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.consultation_withdrawn.v1:
      name: campaign.consultation_withdrawn.v1
      title: consultation_withdrawn
      summary: A consultation was withdrawn before it closed.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.consultation_withdrawn.v1
            dataschema:
              const: urn:samtal:campaign.consultation_withdrawn.v1
            data:
              $ref: '#/components/schemas/campaign.consultation_withdrawn.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.consultation_withdrawn.v1
          subject: consultation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.consultation_withdrawn.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            consultation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.conversation_logged.v1:
      name: campaign.conversation_logged.v1
      title: conversation_logged
      summary: A volunteer reported `count` conversations, held on one day in one unit.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.conversation_logged.v1
            dataschema:
              const: urn:samtal:campaign.conversation_logged.v1
            data:
              $ref: '#/components/schemas/campaign.conversation_logged.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.conversation_logged.v1
          subject: conversation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.conversation_logged.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            conversation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            arena: door
            online: false
            held_on: '2026-05-01'
            count: 1
            campaign_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.conversation_voided.v1:
      name: campaign.conversation_voided.v1
      title: conversation_voided
      summary: A conversation report was voided. The fields repeat the report's values.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.conversation_voided.v1
            dataschema:
              const: urn:samtal:campaign.conversation_voided.v1
            data:
              $ref: '#/components/schemas/campaign.conversation_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.conversation_voided.v1
          subject: conversation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.conversation_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            conversation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            arena: door
            online: false
            held_on: '2026-05-01'
            count: 1
            campaign_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.leader_asked.v1:
      name: campaign.leader_asked.v1
      title: leader_asked
      summary: A member was asked to lead an activity.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.leader_asked.v1
            dataschema:
              const: urn:samtal:campaign.leader_asked.v1
            data:
              $ref: '#/components/schemas/campaign.leader_asked.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.leader_asked.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.leader_asked.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.proposal_answered.v1:
      name: campaign.proposal_answered.v1
      title: proposal_answered
      summary: A policy proposal from `unit` was answered, declined, or put to members in a poll.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.proposal_answered.v1
            dataschema:
              const: urn:samtal:campaign.proposal_answered.v1
            data:
              $ref: '#/components/schemas/campaign.proposal_answered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.proposal_answered.v1
          subject: proposal/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.proposal_answered.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            proposal_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            source: member
            answered_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.proposal_authors_alerted.v1:
      name: campaign.proposal_authors_alerted.v1
      title: proposal_authors_alerted
      summary: Members' proposals got an outcome, or were passed to `unit`, so their authors are mailed.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.proposal_authors_alerted.v1
            dataschema:
              const: urn:samtal:campaign.proposal_authors_alerted.v1
            data:
              $ref: '#/components/schemas/campaign.proposal_authors_alerted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.proposal_authors_alerted.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.proposal_authors_alerted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            proposal_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.proposal_received.v1:
      name: campaign.proposal_received.v1
      title: proposal_received
      summary: A unit received a policy proposal. Its id is left out to protect the author.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.proposal_received.v1
            dataschema:
              const: urn:samtal:campaign.proposal_received.v1
            data:
              $ref: '#/components/schemas/campaign.proposal_received.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.proposal_received.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.proposal_received.v1
          data:
            unit: '1280'
            source: member
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.seat_assigned.v1:
      name: campaign.seat_assigned.v1
      title: seat_assigned
      summary: A member or a prospect on the waiting list got a seat.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.seat_assigned.v1
            dataschema:
              const: urn:samtal:campaign.seat_assigned.v1
            data:
              $ref: '#/components/schemas/campaign.seat_assigned.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.seat_assigned.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.seat_assigned.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            signup_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.seat_released.v1:
      name: campaign.seat_released.v1
      title: seat_released
      summary: A member or prospect gave up or lost their seat in an upcoming activity.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.seat_released.v1
            dataschema:
              const: urn:samtal:campaign.seat_released.v1
            data:
              $ref: '#/components/schemas/campaign.seat_released.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.seat_released.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.seat_released.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            signup_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            seat_changes: 0
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.signup_recorded.v1:
      name: campaign.signup_recorded.v1
      title: signup_recorded
      summary: A member or a prospect signed up for an activity, or joined its waiting list (`waiting`).
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.signup_recorded.v1
            dataschema:
              const: urn:samtal:campaign.signup_recorded.v1
            data:
              $ref: '#/components/schemas/campaign.signup_recorded.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.signup_recorded.v1
          subject: activity/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.signup_recorded.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
            signup_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            waiting: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.topic_added.v1:
      name: campaign.topic_added.v1
      title: topic_added
      summary: A topic was added to the party's topic list.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.topic_added.v1
            dataschema:
              const: urn:samtal:campaign.topic_added.v1
            data:
              $ref: '#/components/schemas/campaign.topic_added.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.topic_added.v1
          subject: topic/skola
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.topic_added.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            word: skola
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.visits_logged.v1:
      name: campaign.visits_logged.v1
      title: visits_logged
      summary: Door-knocking was logged for one day in one area, either door by door or as totals.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.visits_logged.v1
            dataschema:
              const: urn:samtal:campaign.visits_logged.v1
            data:
              $ref: '#/components/schemas/campaign.visits_logged.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.visits_logged.v1
          subject: area/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.visits_logged.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            area_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            visited_on: '2026-05-01'
            no_answer: 0
            declined: 0
            return_later: 0
            conversation: 0
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.visits_voided.v1:
      name: campaign.visits_voided.v1
      title: visits_voided
      summary: Door-knocking that had been logged for one day in one area was voided.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.visits_voided.v1
            dataschema:
              const: urn:samtal:campaign.visits_voided.v1
            data:
              $ref: '#/components/schemas/campaign.visits_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.visits_voided.v1
          subject: area/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.visits_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            area_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            visited_on: '2026-05-01'
            no_answer: 0
            declined: 0
            return_later: 0
            conversation: 0
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    campaign.year_counted.v1:
      name: campaign.year_counted.v1
      title: year_counted
      summary: The number of distinct volunteers and workplaces in a year's conversation reports.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /campaign
            type:
              const: campaign.year_counted.v1
            dataschema:
              const: urn:samtal:campaign.year_counted.v1
            data:
              $ref: '#/components/schemas/campaign.year_counted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /campaign
          type: campaign.year_counted.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:campaign.year_counted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            year: 1900
            volunteers: 0
            workplaces: 0
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    mail.address_bounced.v1:
      name: mail.address_bounced.v1
      title: address_bounced
      summary: Mail to a member or prospect bounced on three occasions in a row, the first at `since`.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /mail
            type:
              const: mail.address_bounced.v1
            dataschema:
              const: urn:samtal:mail.address_bounced.v1
            data:
              $ref: '#/components/schemas/mail.address_bounced.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /mail
          type: mail.address_bounced.v1
          subject: person/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:mail.address_bounced.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            person_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            address_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            since: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    mail.call_choice_changed.v1:
      name: mail.call_choice_changed.v1
      title: call_choice_changed
      summary: A member or prospect asked not to be called, or agreed to be called again.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /mail
            type:
              const: mail.call_choice_changed.v1
            dataschema:
              const: urn:samtal:mail.call_choice_changed.v1
            data:
              $ref: '#/components/schemas/mail.call_choice_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /mail
          type: mail.call_choice_changed.v1
          subject: person/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:mail.call_choice_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            person_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            do_not_call: false
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    mail.consent_withdrawn.v1:
      name: mail.consent_withdrawn.v1
      title: consent_withdrawn
      summary: A prospect withdrew their consent by using the unsubscribe link in a mail.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /mail
            type:
              const: mail.consent_withdrawn.v1
            dataschema:
              const: urn:samtal:mail.consent_withdrawn.v1
            data:
              $ref: '#/components/schemas/mail.consent_withdrawn.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /mail
          type: mail.consent_withdrawn.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:mail.consent_withdrawn.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            address_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    mail.course_offer_bounced.v1:
      name: mail.course_offer_bounced.v1
      title: course_offer_bounced
      summary: A mailed invitation to a course bounced, so the earlier `course_offered` does not count.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /mail
            type:
              const: mail.course_offer_bounced.v1
            dataschema:
              const: urn:samtal:mail.course_offer_bounced.v1
            data:
              $ref: '#/components/schemas/mail.course_offer_bounced.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /mail
          type: mail.course_offer_bounced.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:mail.course_offer_bounced.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            offer_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            offered_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    mail.course_offered.v1:
      name: mail.course_offered.v1
      title: course_offered
      summary: The mail server accepted a message that invites a member to a course.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /mail
            type:
              const: mail.course_offered.v1
            dataschema:
              const: urn:samtal:mail.course_offered.v1
            data:
              $ref: '#/components/schemas/mail.course_offered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /mail
          type: mail.course_offered.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:mail.course_offered.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            offer_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            offered_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.address_changed.v1:
      name: membership.address_changed.v1
      title: address_changed
      summary: A member's e-mail address was added, replaced or removed after the registration.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.address_changed.v1
            dataschema:
              const: urn:samtal:membership.address_changed.v1
            data:
              $ref: '#/components/schemas/membership.address_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.address_changed.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.address_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            change_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            had_address: false
            is_imposed: false
            cause: edit
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.address_requested.v1:
      name: membership.address_requested.v1
      title: address_requested
      summary: A member asked to change their e-mail address, and must confirm with a mailed code.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.address_requested.v1
            dataschema:
              const: urn:samtal:membership.address_requested.v1
            data:
              $ref: '#/components/schemas/membership.address_requested.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.address_requested.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.address_requested.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            request_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.application_declined.v1:
      name: membership.application_declined.v1
      title: application_declined
      summary: A registrar declined a confirmed application for membership.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.application_declined.v1
            dataschema:
              const: urn:samtal:membership.application_declined.v1
            data:
              $ref: '#/components/schemas/membership.application_declined.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.application_declined.v1
          subject: application/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.application_declined.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            application_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.application_submitted.v1:
      name: membership.application_submitted.v1
      title: application_submitted
      summary: Somebody submitted the public form for joining the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.application_submitted.v1
            dataschema:
              const: urn:samtal:membership.application_submitted.v1
            data:
              $ref: '#/components/schemas/membership.application_submitted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.application_submitted.v1
          subject: application/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.application_submitted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            application_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.commitment_fulfilled.v1:
      name: membership.commitment_fulfilled.v1
      title: commitment_fulfilled
      summary: A unit fulfilled a commitment, which is a duty that the party's programme gives it.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.commitment_fulfilled.v1
            dataschema:
              const: urn:samtal:membership.commitment_fulfilled.v1
            data:
              $ref: '#/components/schemas/membership.commitment_fulfilled.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.commitment_fulfilled.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.commitment_fulfilled.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            key: planning.open_activity
            fulfilled_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.commitment_reopened.v1:
      name: membership.commitment_reopened.v1
      title: commitment_reopened
      summary: A unit's commitment (a duty set by the party) was fulfilled, but no longer is.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.commitment_reopened.v1
            dataschema:
              const: urn:samtal:membership.commitment_reopened.v1
            data:
              $ref: '#/components/schemas/membership.commitment_reopened.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.commitment_reopened.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.commitment_reopened.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            key: planning.open_activity
            reopened_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.lapses_counted.v1:
      name: membership.lapses_counted.v1
      title: lapses_counted
      summary: The number of a unit's members who have not renewed their membership fee changed.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.lapses_counted.v1
            dataschema:
              const: urn:samtal:membership.lapses_counted.v1
            data:
              $ref: '#/components/schemas/membership.lapses_counted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.lapses_counted.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.lapses_counted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            month: '2026-05-01'
            unrenewed: -1000000
            lapsed: -1000000
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.list_exported.v1:
      name: membership.list_exported.v1
      title: list_exported
      summary: Somebody exported a list of members in `unit`. `chair_ids` are the chairs to notify.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.list_exported.v1
            dataschema:
              const: urn:samtal:membership.list_exported.v1
            data:
              $ref: '#/components/schemas/membership.list_exported.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.list_exported.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.list_exported.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            day: '2026-05-01'
            chair_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_confirmed.v1:
      name: membership.member_confirmed.v1
      title: member_confirmed
      summary: A member who joined online was verified by a payment, a welcome call or an officer.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_confirmed.v1
            dataschema:
              const: urn:samtal:membership.member_confirmed.v1
            data:
              $ref: '#/components/schemas/membership.member_confirmed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_confirmed.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_confirmed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            confirmed_at: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_erased.v1:
      name: membership.member_erased.v1
      title: member_erased
      summary: A member was erased, after leaving or because their personal details are protected.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_erased.v1
            dataschema:
              const: urn:samtal:membership.member_erased.v1
            data:
              $ref: '#/components/schemas/membership.member_erased.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_erased.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_erased.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_joined.v1:
      name: membership.member_joined.v1
      title: member_joined
      summary: A person joined or rejoined the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_joined.v1
            dataschema:
              const: urn:samtal:membership.member_joined.v1
            data:
              $ref: '#/components/schemas/membership.member_joined.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_joined.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_joined.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            joined_on: '2026-05-01'
            source: digital
            rejoined: false
            previous_left_on: '2026-05-01'
            was_prospect: false
            revision: 1
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            has_code_name: false
            imported: false
            imported_on: '2026-05-01'
            confirmed_at: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_left.v1:
      name: membership.member_left.v1
      title: member_left
      summary: A membership ended.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_left.v1
            dataschema:
              const: urn:samtal:membership.member_left.v1
            data:
              $ref: '#/components/schemas/membership.member_left.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_left.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_left.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            left_on: '2026-05-01'
            reason: own_request
            revision: 1
            rejoined: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_merged.v1:
      name: membership.member_merged.v1
      title: member_merged
      summary: A duplicate member was merged into the member `into_id`.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_merged.v1
            dataschema:
              const: urn:samtal:membership.member_merged.v1
            data:
              $ref: '#/components/schemas/membership.member_merged.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_merged.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_merged.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            into_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            joined_on: '2026-05-01'
            source: digital
            transfers:
            - from_unit: '1280'
              to_unit: '1280'
              'on': '2026-05-01'
            previous_left_on: '2026-05-01'
            imported_on: '2026-05-01'
            left_unit: '1280'
            left_on: '2026-05-01'
            reason: own_request
            revision: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_transferred.v1:
      name: membership.member_transferred.v1
      title: member_transferred
      summary: A member moved to another unit. This does not count as joining or leaving the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_transferred.v1
            dataschema:
              const: urn:samtal:membership.member_transferred.v1
            data:
              $ref: '#/components/schemas/membership.member_transferred.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_transferred.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_transferred.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            from_unit: '1280'
            to_unit: '1280'
            'on': '2026-05-01'
            revision: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.member_welcomed.v1:
      name: membership.member_welcomed.v1
      title: member_welcomed
      summary: A new member got their welcome call before the deadline, whether or not they answered.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.member_welcomed.v1
            dataschema:
              const: urn:samtal:membership.member_welcomed.v1
            data:
              $ref: '#/components/schemas/membership.member_welcomed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.member_welcomed.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.member_welcomed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            joined_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.membership_voided.v1:
      name: membership.membership_voided.v1
      title: membership_voided
      summary: The earlier events about a membership were wrong.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.membership_voided.v1
            dataschema:
              const: urn:samtal:membership.membership_voided.v1
            data:
              $ref: '#/components/schemas/membership.membership_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.membership_voided.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.membership_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            joined_on: '2026-05-01'
            source: digital
            transfers:
            - from_unit: '1280'
              to_unit: '1280'
              'on': '2026-05-01'
            revision: 1
            previous_left_on: '2026-05-01'
            imported_on: '2026-05-01'
            was_prospect: false
            left_unit: '1280'
            left_on: '2026-05-01'
            reason: own_request
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.mentorship_ended.v1:
      name: membership.mentorship_ended.v1
      title: mentorship_ended
      summary: A mentorship ended.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.mentorship_ended.v1
            dataschema:
              const: urn:samtal:membership.mentorship_ended.v1
            data:
              $ref: '#/components/schemas/membership.mentorship_ended.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.mentorship_ended.v1
          subject: mentorship/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.mentorship_ended.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            mentorship_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            ended_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.mentorship_started.v1:
      name: membership.mentorship_started.v1
      title: mentorship_started
      summary: A member got a mentor.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.mentorship_started.v1
            dataschema:
              const: urn:samtal:membership.mentorship_started.v1
            data:
              $ref: '#/components/schemas/membership.mentorship_started.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.mentorship_started.v1
          subject: mentorship/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.mentorship_started.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            mentorship_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            started_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.mentorship_voided.v1:
      name: membership.mentorship_voided.v1
      title: mentorship_voided
      summary: A mentorship was ended by mistake on `ended_on`, and has been reopened.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.mentorship_voided.v1
            dataschema:
              const: urn:samtal:membership.mentorship_voided.v1
            data:
              $ref: '#/components/schemas/membership.mentorship_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.mentorship_voided.v1
          subject: mentorship/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.mentorship_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            mentorship_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            started_on: '2026-05-01'
            ended_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.merge_voided.v1:
      name: membership.merge_voided.v1
      title: merge_voided
      summary: An earlier merge of a member into `into_id` was a mistake and has been undone.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.merge_voided.v1
            dataschema:
              const: urn:samtal:membership.merge_voided.v1
            data:
              $ref: '#/components/schemas/membership.merge_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.merge_voided.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.merge_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            into_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            revision: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.opt_out_recorded.v1:
      name: membership.opt_out_recorded.v1
      title: opt_out_recorded
      summary: An officer or an imported file reported that a member wants no mail, or no calls.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.opt_out_recorded.v1
            dataschema:
              const: urn:samtal:membership.opt_out_recorded.v1
            data:
              $ref: '#/components/schemas/membership.opt_out_recorded.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.opt_out_recorded.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.opt_out_recorded.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            channel: mail
            recorded_at: '2026-05-01T16:20:31.482913Z'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.panel_answered.v1:
      name: membership.panel_answered.v1
      title: panel_answered
      summary: A member answered the member survey. The event reveals neither the member nor the day.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.panel_answered.v1
            dataschema:
              const: urn:samtal:membership.panel_answered.v1
            data:
              $ref: '#/components/schemas/membership.panel_answered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.panel_answered.v1
          subject: panel_wave/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.panel_answered.v1
          data:
            wave_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            closed_on: '2026-05-01'
            unit: '1280'
            participated: false
            rewarding: 1
            voice_matters: 1
            influence_local: 1
            influence_regional: 1
            influence_national: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.panel_sample_drawn.v1:
      name: membership.panel_sample_drawn.v1
      title: panel_sample_drawn
      summary: A random sample of members was drawn for the member survey. The event names none of them.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.panel_sample_drawn.v1
            dataschema:
              const: urn:samtal:membership.panel_sample_drawn.v1
            data:
              $ref: '#/components/schemas/membership.panel_sample_drawn.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.panel_sample_drawn.v1
          subject: panel_wave/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.panel_sample_drawn.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            wave_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            draw_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.petition_outcome_written.v1:
      name: membership.petition_outcome_written.v1
      title: petition_outcome_written
      summary: An officer published a petition's outcome. Each event lists up to 1,000 signers to mail.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.petition_outcome_written.v1
            dataschema:
              const: urn:samtal:membership.petition_outcome_written.v1
            data:
              $ref: '#/components/schemas/membership.petition_outcome_written.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.petition_outcome_written.v1
          subject: petition/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.petition_outcome_written.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            petition_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            signature_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_ask_voided.v1:
      name: membership.prospect_ask_voided.v1
      title: prospect_ask_voided
      summary: A `prospect_asked` event was a mistake, and subscribers should undo its effects.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_ask_voided.v1
            dataschema:
              const: urn:samtal:membership.prospect_ask_voided.v1
            data:
              $ref: '#/components/schemas/membership.prospect_ask_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_ask_voided.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_ask_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            asked_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_asked.v1:
      name: membership.prospect_asked.v1
      title: prospect_asked
      summary: A prospect was asked to join the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_asked.v1
            dataschema:
              const: urn:samtal:membership.prospect_asked.v1
            data:
              $ref: '#/components/schemas/membership.prospect_asked.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_asked.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_asked.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            asked_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_erased.v1:
      name: membership.prospect_erased.v1
      title: prospect_erased
      summary: A prospect was erased, on request or because the retention period expired.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_erased.v1
            dataschema:
              const: urn:samtal:membership.prospect_erased.v1
            data:
              $ref: '#/components/schemas/membership.prospect_erased.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_erased.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_erased.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_linked.v1:
      name: membership.prospect_linked.v1
      title: prospect_linked
      summary: A prospect is the same person as a new member, who inherits their sign-ups and mail choices.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_linked.v1
            dataschema:
              const: urn:samtal:membership.prospect_linked.v1
            data:
              $ref: '#/components/schemas/membership.prospect_linked.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_linked.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_linked.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_registered.v1:
      name: membership.prospect_registered.v1
      title: prospect_registered
      summary: A person agreed on `registered_on` to be contacted about membership.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_registered.v1
            dataschema:
              const: urn:samtal:membership.prospect_registered.v1
            data:
              $ref: '#/components/schemas/membership.prospect_registered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_registered.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_registered.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            source: digital
            registered_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_signed_up.v1:
      name: membership.prospect_signed_up.v1
      title: prospect_signed_up
      summary: A person signed up for an activity on the public page. The sign-up is unverified.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_signed_up.v1
            dataschema:
              const: urn:samtal:membership.prospect_signed_up.v1
            data:
              $ref: '#/components/schemas/membership.prospect_signed_up.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_signed_up.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_signed_up.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            signup_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            series: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_signup_withdrawn.v1:
      name: membership.prospect_signup_withdrawn.v1
      title: prospect_signup_withdrawn
      summary: A sign-up from the public page was withdrawn, and the person stays a prospect.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_signup_withdrawn.v1
            dataschema:
              const: urn:samtal:membership.prospect_signup_withdrawn.v1
            data:
              $ref: '#/components/schemas/membership.prospect_signup_withdrawn.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_signup_withdrawn.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_signup_withdrawn.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            activity_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            signup_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.prospect_withdrawn.v1:
      name: membership.prospect_withdrawn.v1
      title: prospect_withdrawn
      summary: Everything that a prospect submitted on public forms was withdrawn or discarded as spam.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.prospect_withdrawn.v1
            dataschema:
              const: urn:samtal:membership.prospect_withdrawn.v1
            data:
              $ref: '#/components/schemas/membership.prospect_withdrawn.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.prospect_withdrawn.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.prospect_withdrawn.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            source: digital
            registered_on: '2026-05-01'
            asked_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.reading_limit_passed.v1:
      name: membership.reading_limit_passed.v1
      title: reading_limit_passed
      summary: Somebody with rights in `unit` read the details of more than 500 people on `day`.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.reading_limit_passed.v1
            dataschema:
              const: urn:samtal:membership.reading_limit_passed.v1
            data:
              $ref: '#/components/schemas/membership.reading_limit_passed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.reading_limit_passed.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.reading_limit_passed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            day: '2026-05-01'
            chair_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.report_recipient_alerted.v1:
      name: membership.report_recipient_alerted.v1
      title: report_recipient_alerted
      summary: A recipient has new harassment reports. Published at most once a day, at 09:00.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.report_recipient_alerted.v1
            dataschema:
              const: urn:samtal:membership.report_recipient_alerted.v1
            data:
              $ref: '#/components/schemas/membership.report_recipient_alerted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.report_recipient_alerted.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.report_recipient_alerted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.report_recipient_changed.v1:
      name: membership.report_recipient_changed.v1
      title: report_recipient_changed
      summary: A member became a recipient of harassment reports, or lost access to all such reports.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.report_recipient_changed.v1
            dataschema:
              const: urn:samtal:membership.report_recipient_changed.v1
            data:
              $ref: '#/components/schemas/membership.report_recipient_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.report_recipient_changed.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.report_recipient_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            is_recipient: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.report_recipient_reset.v1:
      name: membership.report_recipient_reset.v1
      title: report_recipient_reset
      summary: A recipient of harassment reports had their passkeys reset, or their e-mail address changed.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.report_recipient_reset.v1
            dataschema:
              const: urn:samtal:membership.report_recipient_reset.v1
            data:
              $ref: '#/components/schemas/membership.report_recipient_reset.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.report_recipient_reset.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.report_recipient_reset.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            partner_ids:
            - 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            - ffffffff-ffff-ffff-ffff-ffffffffffff
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.role_ended.v1:
      name: membership.role_ended.v1
      title: role_ended
      summary: A member's role in a unit, such as treasurer, or volunteer task, such as mentor, ended.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.role_ended.v1
            dataschema:
              const: urn:samtal:membership.role_ended.v1
            data:
              $ref: '#/components/schemas/membership.role_ended.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.role_ended.v1
          subject: role/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.role_ended.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            role_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            role: elected_office
            sphere: party
            elected: false
            ended_on: '2026-05-01'
            first: false
            days_since_joined: 0
            revision: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.role_started.v1:
      name: membership.role_started.v1
      title: role_started
      summary: A member started a role in a unit, such as treasurer, or a volunteer task, such as mentor.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.role_started.v1
            dataschema:
              const: urn:samtal:membership.role_started.v1
            data:
              $ref: '#/components/schemas/membership.role_started.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.role_started.v1
          subject: role/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.role_started.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            role_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            role: elected_office
            sphere: party
            elected: false
            started_on: '2026-05-01'
            first: false
            days_since_joined: 0
            revision: 1
            uninvited: false
            veteran: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.role_term_changed.v1:
      name: membership.role_term_changed.v1
      title: role_term_changed
      summary: The term of a member's role expired, or the member was re-elected after it had expired.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.role_term_changed.v1
            dataschema:
              const: urn:samtal:membership.role_term_changed.v1
            data:
              $ref: '#/components/schemas/membership.role_term_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.role_term_changed.v1
          subject: role/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.role_term_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            role_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            role: elected_office
            elected: false
            term_changes:
            - '2026-05-01'
            - '1900-01-01'
            revision: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.role_voided.v1:
      name: membership.role_voided.v1
      title: role_voided
      summary: The earlier events about a member's role were wrong.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.role_voided.v1
            dataschema:
              const: urn:samtal:membership.role_voided.v1
            data:
              $ref: '#/components/schemas/membership.role_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.role_voided.v1
          subject: role/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.role_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            role_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            role: elected_office
            sphere: party
            elected: false
            started_on: '2026-05-01'
            first: false
            days_since_joined: 0
            revision: 1
            ended_on: '2026-05-01'
            veteran: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.segment_counted.v1:
      name: membership.segment_counted.v1
      title: segment_counted
      summary: The number of members in a segment, such as young members, in a district or the party.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.segment_counted.v1
            dataschema:
              const: urn:samtal:membership.segment_counted.v1
            data:
              $ref: '#/components/schemas/membership.segment_counted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.segment_counted.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.segment_counted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            'on': '2026-05-01'
            segment: young
            count: 5
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.signature_submitted.v1:
      name: membership.signature_submitted.v1
      title: signature_submitted
      summary: Somebody submitted the form for signing a petition.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.signature_submitted.v1
            dataschema:
              const: urn:samtal:membership.signature_submitted.v1
            data:
              $ref: '#/components/schemas/membership.signature_submitted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.signature_submitted.v1
          subject: signature/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.signature_submitted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            signature_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.signatures_counted.v1:
      name: membership.signatures_counted.v1
      title: signatures_counted
      summary: The number of petition signatures that a unit collected on one day went up or down.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.signatures_counted.v1
            dataschema:
              const: urn:samtal:membership.signatures_counted.v1
            data:
              $ref: '#/components/schemas/membership.signatures_counted.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.signatures_counted.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.signatures_counted.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            unit: '1280'
            counted_on: '2026-05-01'
            change: -1000000
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.subscription_requested.v1:
      name: membership.subscription_requested.v1
      title: subscription_requested
      summary: A prospect is asked to confirm a request for mailings that was made on the public form.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.subscription_requested.v1
            dataschema:
              const: urn:samtal:membership.subscription_requested.v1
            data:
              $ref: '#/components/schemas/membership.subscription_requested.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.subscription_requested.v1
          subject: prospect/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.subscription_requested.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            prospect_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.unit_changed.v1:
      name: membership.unit_changed.v1
      title: unit_changed
      summary: A unit was renamed, moved, closed or reopened, effective from `valid_from`.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.unit_changed.v1
            dataschema:
              const: urn:samtal:membership.unit_changed.v1
            data:
              $ref: '#/components/schemas/membership.unit_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.unit_changed.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.unit_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            code: '1280'
            name: Malmö
            kind: party
            parent: '1280'
            population: 0
            open: false
            version: 1
            valid_from: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.unit_merged.v1:
      name: membership.unit_merged.v1
      title: unit_merged
      summary: A unit was closed on `merged_on`, and the unit `into` takes over everything it had planned.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.unit_merged.v1
            dataschema:
              const: urn:samtal:membership.unit_merged.v1
            data:
              $ref: '#/components/schemas/membership.unit_merged.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.unit_merged.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.unit_merged.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            code: '1280'
            into: '1280'
            merged_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.unit_registered.v1:
      name: membership.unit_registered.v1
      title: unit_registered
      summary: A unit was added to the organisation. `valid_from` is its first day.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.unit_registered.v1
            dataschema:
              const: urn:samtal:membership.unit_registered.v1
            data:
              $ref: '#/components/schemas/membership.unit_registered.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.unit_registered.v1
          subject: unit/1280
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.unit_registered.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            code: '1280'
            name: Malmö
            kind: party
            parent: '1280'
            population: 0
            open: false
            version: 1
            valid_from: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    membership.welcome_voided.v1:
      name: membership.welcome_voided.v1
      title: welcome_voided
      summary: A welcome call no longer counts, as it was voided or the membership was corrected or merged.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /membership
            type:
              const: membership.welcome_voided.v1
            dataschema:
              const: urn:samtal:membership.welcome_voided.v1
            data:
              $ref: '#/components/schemas/membership.welcome_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /membership
          type: membership.welcome_voided.v1
          subject: member/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:membership.welcome_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            joined_on: '2026-05-01'
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    metrics.goal_status_changed.v1:
      name: metrics.goal_status_changed.v1
      title: goal_status_changed
      summary: The status of a goal changed for the party, a district or a branch.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /metrics
            type:
              const: metrics.goal_status_changed.v1
            dataschema:
              const: urn:samtal:metrics.goal_status_changed.v1
            data:
              $ref: '#/components/schemas/metrics.goal_status_changed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /metrics
          type: metrics.goal_status_changed.v1
          subject: goal/members_recruited/1280/2000
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:metrics.goal_status_changed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            goal: members_recruited
            unit: '1280'
            year: 2000
            status: met
            previous: met
            version: 1
            value: -9007199254740992.0
            target: 0.0
            carried_from: 2000
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    metrics.target_broken_down.v1:
      name: metrics.target_broken_down.v1
      title: target_broken_down
      summary: A unit's target for a year was divided among its child units.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /metrics
            type:
              const: metrics.target_broken_down.v1
            dataschema:
              const: urn:samtal:metrics.target_broken_down.v1
            data:
              $ref: '#/components/schemas/metrics.target_broken_down.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /metrics
          type: metrics.target_broken_down.v1
          subject: goal/members_recruited/1280/2000
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:metrics.target_broken_down.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            goal: members_recruited
            unit: '1280'
            year: 2000
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.course_completed.v1:
      name: training.course_completed.v1
      title: course_completed
      summary: A member completed a course.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.course_completed.v1
            dataschema:
              const: urn:samtal:training.course_completed.v1
            data:
              $ref: '#/components/schemas/training.course_completed.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.course_completed.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.course_completed.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            course_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            kind: digital_introduction
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            completed_on: '2026-05-01'
            completion_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.course_completion_voided.v1:
      name: training.course_completion_voided.v1
      title: course_completion_voided
      summary: A completion was voided as a mistake.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.course_completion_voided.v1
            dataschema:
              const: urn:samtal:training.course_completion_voided.v1
            data:
              $ref: '#/components/schemas/training.course_completion_voided.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.course_completion_voided.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.course_completion_voided.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            course_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            kind: digital_introduction
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            completed_on: '2026-05-01'
            completion_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.enrolment_recorded.v1:
      name: training.enrolment_recorded.v1
      title: enrolment_recorded
      summary: A member enrolled in a course session that has a date and is not over.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.enrolment_recorded.v1
            dataschema:
              const: urn:samtal:training.enrolment_recorded.v1
            data:
              $ref: '#/components/schemas/training.enrolment_recorded.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.enrolment_recorded.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.enrolment_recorded.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            enrolment_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            waiting: false
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_cancelled.v1:
      name: training.obligation_cancelled.v1
      title: obligation_cancelled
      summary: A training obligation was cancelled.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_cancelled.v1
            dataschema:
              const: urn:samtal:training.obligation_cancelled.v1
            data:
              $ref: '#/components/schemas/training.obligation_cancelled.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_cancelled.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_cancelled.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_met.v1:
      name: training.obligation_met.v1
      title: obligation_met
      summary: The member was offered the training. `on_time` says whether the deadline was met.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_met.v1
            dataschema:
              const: urn:samtal:training.obligation_met.v1
            data:
              $ref: '#/components/schemas/training.obligation_met.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_met.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_met.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_moved.v1:
      name: training.obligation_moved.v1
      title: obligation_moved
      summary: An obligation to offer a member training got another unit or start date.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_moved.v1
            dataschema:
              const: urn:samtal:training.obligation_moved.v1
            data:
              $ref: '#/components/schemas/training.obligation_moved.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_moved.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_moved.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_opened.v1:
      name: training.obligation_opened.v1
      title: obligation_opened
      summary: A member must be offered a kind of training, by `due_on` if there is a deadline.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_opened.v1
            dataschema:
              const: urn:samtal:training.obligation_opened.v1
            data:
              $ref: '#/components/schemas/training.obligation_opened.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_opened.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_opened.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_overdue.v1:
      name: training.obligation_overdue.v1
      title: obligation_overdue
      summary: The deadline passed before the member was offered the training.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_overdue.v1
            dataschema:
              const: urn:samtal:training.obligation_overdue.v1
            data:
              $ref: '#/components/schemas/training.obligation_overdue.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_overdue.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_overdue.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.obligation_reopened.v1:
      name: training.obligation_reopened.v1
      title: obligation_reopened
      summary: A member is again owed an offer of training.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.obligation_reopened.v1
            dataschema:
              const: urn:samtal:training.obligation_reopened.v1
            data:
              $ref: '#/components/schemas/training.obligation_reopened.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.obligation_reopened.v1
          subject: obligation/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.obligation_reopened.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            obligation_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            unit: '1280'
            kind: digital_introduction
            opened_on: '2026-05-01'
            version: 1
            due_on: '2026-05-01'
            offered_on: '2026-05-01'
            completed_on: '2026-05-01'
            on_time: false
            status: open
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.seat_assigned.v1:
      name: training.seat_assigned.v1
      title: seat_assigned
      summary: A member on the waiting list of a course session got a seat.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.seat_assigned.v1
            dataschema:
              const: urn:samtal:training.seat_assigned.v1
            data:
              $ref: '#/components/schemas/training.seat_assigned.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.seat_assigned.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.seat_assigned.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            enrolment_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.seat_released.v1:
      name: training.seat_released.v1
      title: seat_released
      summary: A member gave up or lost their seat in an upcoming course session.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.seat_released.v1
            dataschema:
              const: urn:samtal:training.seat_released.v1
            data:
              $ref: '#/components/schemas/training.seat_released.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.seat_released.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.seat_released.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            enrolment_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            member_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            seat_changes: 0
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.session_cancelled.v1:
      name: training.session_cancelled.v1
      title: session_cancelled
      summary: A course session was cancelled.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.session_cancelled.v1
            dataschema:
              const: urn:samtal:training.session_cancelled.v1
            data:
              $ref: '#/components/schemas/training.session_cancelled.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.session_cancelled.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.session_cancelled.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
    training.session_moved.v1:
      name: training.session_moved.v1
      title: session_moved
      summary: A course session got another day, time, place or link.
      contentType: application/json
      payload:
        allOf:
        - $ref: '#/components/schemas/envelope'
        - type: object
          properties:
            source:
              const: /training
            type:
              const: training.session_moved.v1
            dataschema:
              const: urn:samtal:training.session_moved.v1
            data:
              $ref: '#/components/schemas/training.session_moved.v1'
      examples:
      - payload:
          specversion: '1.0'
          id: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          source: /training
          type: training.session_moved.v1
          subject: session/019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
          time: '2026-05-01T16:20:31.482913Z'
          datacontenttype: application/json
          dataschema: urn:samtal:training.session_moved.v1
          correlationid: 019ac0de-5a2b-7c3d-8e4f-a0b1c2d3e4f5
          causationid: 019ac0de-4000-7aaa-8bbb-0c0d0e0f1011
          traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01
          data:
            session_id: 019ac0de-5a2a-7111-9d00-2b6f3c1e7a90
            version: 1
          position: 9007199254740991
          epoch: 0b9f7f0e-6a54-4d0e-9a51-5f0a6d0c7f11
  schemas:
    envelope:
      title: envelope
      description: The CloudEvents 1.0 object around the data of every event.
      type: object
      properties:
        specversion:
          const: '1.0'
        id:
          type: string
          format: uuid
          description: Unique. All versions of an event share it.
        source:
          type: string
          minLength: 1
          description: '`/` and the service that publishes the event.'
        type:
          type: string
          minLength: 1
          pattern: ^[a-z]+\.[a-z_]+\.v[0-9]{1,4}$
        subject:
          type: string
          minLength: 1
          description: 'The event''s subject: a noun, `/` and its key.'
        time:
          type: string
          format: date-time
          description: When the event was recorded, in UTC.
        datacontenttype:
          const: application/json
        dataschema:
          type: string
          minLength: 1
          description: The `$id` of the data's JSON Schema.
        correlationid:
          type: string
          minLength: 1
          description: The id of the request that started it all.
        causationid:
          type: string
          format: uuid
          description: The event that caused this one.
        traceparent:
          type: string
          minLength: 1
          description: W3C Trace Context, if the request had one.
        data:
          type: object
        position:
          type: integer
          minimum: 1
          maximum: 9007199254740991
          description: 'The position in this service''s feed: 1, 2, 3 … without gaps.'
        epoch:
          type: string
          minLength: 1
          description: The position's epoch. A new one begins after a failover or a restore.
      required:
      - specversion
      - id
      - source
      - type
      - subject
      - time
      - datacontenttype
      - dataschema
      - data
      - position
      - epoch
    access.address_confirmed.v1:
      title: access.address_confirmed.v1
      description: 'A member''s e-mail address that used to bounce works again: a code sent to it was
        entered. `address_id` identifies the e-mail address, and is opaque except to the membership service.'
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        address_id:
          type: string
          format: uuid
      required:
      - member_id
      - address_id
    access.connection_changed.v1:
      title: access.connection_changed.v1
      description: An external system's access to Samtal was granted, changed, suspended or revoked. `actor_id`
        is the member who made the change. It is omitted for the operator's changes and for suspensions.
        `chair_ids` are the chairs to notify, because the connection or its webhook has a new owner or
        is suspended.
      x-subject: connection/{name}
      type: object
      properties:
        change_id:
          type: string
          format: uuid
        name:
          type: string
          minLength: 1
          maxLength: 64
          examples:
          - fee_system
        change:
          type: string
          enum:
          - created
          - changed
          - secret_replaced
          - suspended
          - revoked
          description: This list may grow within the version. Accept values that you do not know.
        actor_id:
          type: string
          format: uuid
        chair_ids:
          type: array
          items:
            type: string
            format: uuid
      required:
      - change_id
      - name
      - change
      - chair_ids
    access.connection_tokens_revoked.v1:
      title: access.connection_tokens_revoked.v1
      description: All tokens issued to the external system `name` before `revoked_at` were revoked.
      x-subject: connection/{name}
      type: object
      properties:
        name:
          type: string
          minLength: 1
          maxLength: 64
          examples:
          - fee_system
        revoked_at:
          type: string
          format: date-time
      required:
      - name
      - revoked_at
    access.invitation_issued.v1:
      title: access.invitation_issued.v1
      description: A member was invited to register a passkey for their roles in `unit` and below. If
        the `cause` is `reset` or `setup`, the member's passkeys and sessions were also revoked. `sender_id`
        is the member who asked for a reset, and is omitted if no member did.
      x-subject: member/{member_id}
      type: object
      properties:
        invitation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        cause:
          type: string
          enum:
          - appointment
          - reset
          - setup
          description: This list may grow within the version. Accept values that you do not know.
        sender_id:
          type: string
          format: uuid
      required:
      - invitation_id
      - member_id
      - unit
      - cause
    access.passkey_registered.v1:
      title: access.passkey_registered.v1
      description: A member registered a passkey that gives access to their roles in `unit` and below.
      x-subject: member/{member_id}
      type: object
      properties:
        passkey_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
      required:
      - passkey_id
      - member_id
      - unit
    access.tokens_revoked.v1:
      title: access.tokens_revoked.v1
      description: A member's tokens were revoked, as their e-mail address, role or passkeys became invalid.
        Secret links that they created as an officer, such as for door-knocking, were revoked too, except
        in `kept_units` and below. If `includes_own` is true, so were the member's calendar URLs and the
        links mailed to them.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        revoked_at:
          type: string
          format: date-time
        includes_own:
          type: boolean
        kept_units:
          type: array
          items:
            type: string
            pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
            minLength: 1
            maxLength: 64
            description: 'A unit''s code: letters, digits and hyphens, at most 64.'
            examples:
            - '1280'
            - SE
            - stockholms-lan
            - 1280-rosengard
      required:
      - member_id
      - revoked_at
      - includes_own
      - kept_units
    campaign.activity_attended.v1:
      title: campaign.activity_attended.v1
      description: A member attended a unit's activity, possibly as a guest before they joined the party.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        held_on:
          type: string
          format: date
      required:
      - activity_id
      - member_id
      - unit
      - held_on
    campaign.activity_cancelled.v1:
      title: campaign.activity_cancelled.v1
      description: An activity was cancelled. If several activities in a series change together, each
        gets its own event, and `activity_ids` lists them all so that you can notify people once. The
        field means the same in other events.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          minLength: 1
          maxLength: 40
          pattern: ^[a-z]+(_[a-z]+)*$
          description: A word of the party's list at GET /activity-kinds, which can grow.
          examples:
          - theme_meeting
          - door_knocking
          - decision_meeting
        mode:
          type: string
          enum:
          - physical
          - remote
          - hybrid
          description: This list may grow within the version. Accept values that you do not know.
        open:
          type: boolean
        held_on:
          type: string
          format: date
        members:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        guests:
          type: integer
          minimum: 0
          maximum: 100000
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - activity_id
      - unit
      - kind
      - mode
      - open
      - held_on
      - members
      - guests
      - version
    campaign.activity_held.v1:
      title: campaign.activity_held.v1
      description: An activity was held, or its attendance was corrected afterwards. `members` and `guests`
        count those who came. `corrected` is true for a correction, and is otherwise left out. If an activity
        has several events, the event with the highest `version` is current.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          minLength: 1
          maxLength: 40
          pattern: ^[a-z]+(_[a-z]+)*$
          description: A word of the party's list at GET /activity-kinds, which can grow.
          examples:
          - theme_meeting
          - door_knocking
          - decision_meeting
        mode:
          type: string
          enum:
          - physical
          - remote
          - hybrid
          description: This list may grow within the version. Accept values that you do not know.
        open:
          type: boolean
        held_on:
          type: string
          format: date
        members:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        guests:
          type: integer
          minimum: 0
          maximum: 100000
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        corrected:
          type: boolean
      required:
      - activity_id
      - unit
      - kind
      - mode
      - open
      - held_on
      - members
      - guests
      - version
    campaign.activity_moved.v1:
      title: campaign.activity_moved.v1
      description: An activity's time, place, link or `mode` changed, or its cancellation was undone.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - activity_id
      - version
    campaign.activity_planned.v1:
      title: campaign.activity_planned.v1
      description: An activity was planned, changed, or restored after a cancellation. `held_on` is the
        planned day, and `open` is true if non-members are welcome. Of all events about an activity, the
        event with the highest `version` is current.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          minLength: 1
          maxLength: 40
          pattern: ^[a-z]+(_[a-z]+)*$
          description: A word of the party's list at GET /activity-kinds, which can grow.
          examples:
          - theme_meeting
          - door_knocking
          - decision_meeting
        mode:
          type: string
          enum:
          - physical
          - remote
          - hybrid
          description: This list may grow within the version. Accept values that you do not know.
        open:
          type: boolean
        held_on:
          type: string
          format: date
        members:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        guests:
          type: integer
          minimum: 0
          maximum: 100000
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - activity_id
      - unit
      - kind
      - mode
      - open
      - held_on
      - members
      - guests
      - version
    campaign.activity_reopened.v1:
      title: campaign.activity_reopened.v1
      description: An activity was marked as held by mistake, and now counts as planned again. This reverses
        the original `activity_held` event, and repeats that event's `held_on`.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          minLength: 1
          maxLength: 40
          pattern: ^[a-z]+(_[a-z]+)*$
          description: A word of the party's list at GET /activity-kinds, which can grow.
          examples:
          - theme_meeting
          - door_knocking
          - decision_meeting
        mode:
          type: string
          enum:
          - physical
          - remote
          - hybrid
          description: This list may grow within the version. Accept values that you do not know.
        open:
          type: boolean
        held_on:
          type: string
          format: date
        members:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        guests:
          type: integer
          minimum: 0
          maximum: 100000
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - activity_id
      - unit
      - kind
      - mode
      - open
      - held_on
      - members
      - guests
      - version
    campaign.area_assigned.v1:
      title: campaign.area_assigned.v1
      description: A door-knocking area was assigned to a volunteer. The assignment expires at `until`,
        unless the area is released earlier. `round` numbers the passes through the area. `mode` is `visits`
        for reporting door by door, or `tally` for totals.
      x-subject: area/{area_id}
      type: object
      properties:
        area_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        assignment_id:
          type: string
          format: uuid
        mode:
          type: string
          enum:
          - visits
          - tally
          description: This list may grow within the version. Accept values that you do not know.
        round:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        until:
          type: string
          format: date-time
      required:
      - area_id
      - unit
      - assignment_id
      - mode
      - round
      - until
    campaign.area_released.v1:
      title: campaign.area_released.v1
      description: A door-knocking area is free again, because its assignment was released or expired.
      x-subject: area/{area_id}
      type: object
      properties:
        area_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        assignment_id:
          type: string
          format: uuid
        mode:
          type: string
          enum:
          - visits
          - tally
          description: This list may grow within the version. Accept values that you do not know.
        round:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        reason:
          type: string
          enum:
          - released
          - expired
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - area_id
      - unit
      - assignment_id
      - mode
      - round
      - reason
    campaign.attendance_voided.v1:
      title: campaign.attendance_voided.v1
      description: A member's attendance at an activity was voided, because it was a mistake or a duplicate.
        This reverses one `activity_attended` event, which may have the member's id from before a merge.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        held_on:
          type: string
          format: date
      required:
      - activity_id
      - member_id
      - unit
      - held_on
    campaign.board_answer_published.v1:
      title: campaign.board_answer_published.v1
      description: 'A unit''s board published its response to the result of a consultation (a poll of
        members). The event does not include the text. `units` and `opened_at` identify whom to notify:
        members who were already confirmed at `opened_at`, and have belonged to `units` at some time since.
        `on_time` is true if the board responded within the programme''s `board_answer_days`.'
      x-subject: consultation/{consultation_id}
      type: object
      properties:
        consultation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        units:
          type: array
          maxItems: 400
          items:
            type: string
            pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
            minLength: 1
            maxLength: 64
            description: 'A unit''s code: letters, digits and hyphens, at most 64.'
            examples:
            - '1280'
            - SE
            - stockholms-lan
            - 1280-rosengard
        opened_at:
          type: string
          format: date-time
        answered_on:
          type: string
          format: date
        on_time:
          type: boolean
      required:
      - consultation_id
      - unit
      - units
      - opened_at
      - answered_on
      - on_time
    campaign.conference_attended.v1:
      title: campaign.conference_attended.v1
      description: A branch or a district attended the yearly conference. Published once per unit.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        held_on:
          type: string
          format: date
      required:
      - activity_id
      - unit
      - held_on
    campaign.consultation_closed.v1:
      title: campaign.consultation_closed.v1
      description: A consultation (a poll of members) has closed. `results` covers the party and each
        district. To keep the ballot secret, units with fewer than 5 answers are left out. If their results
        could be worked out by subtracting the others from the party's, the smallest other unit is left
        out too. `results` is empty if members agreed or disagreed with statements instead of choosing
        among options.
      x-subject: consultation/{consultation_id}
      type: object
      properties:
        consultation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        answers:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        results:
          type: array
          maxItems: 1000
          items:
            type: object
            properties:
              unit:
                type: string
                pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
                minLength: 1
                maxLength: 64
                description: 'A unit''s code: letters, digits and hyphens, at most 64.'
                examples:
                - '1280'
                - SE
                - stockholms-lan
                - 1280-rosengard
              option:
                type: integer
                minimum: 0
                maximum: 9
              count:
                type: integer
                minimum: 0
                maximum: 9007199254740991
            required:
            - unit
            - option
            - count
      required:
      - consultation_id
      - unit
      - answers
      - results
    campaign.consultation_opened.v1:
      title: campaign.consultation_opened.v1
      description: A unit's consultation (a poll of members) opened for answers.
      x-subject: consultation/{consultation_id}
      type: object
      properties:
        consultation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
      required:
      - consultation_id
      - unit
    campaign.consultation_withdrawn.v1:
      title: campaign.consultation_withdrawn.v1
      description: A consultation was withdrawn before it closed. It accepts no more answers and has no
        results.
      x-subject: consultation/{consultation_id}
      type: object
      properties:
        consultation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
      required:
      - consultation_id
      - unit
    campaign.conversation_logged.v1:
      title: campaign.conversation_logged.v1
      description: A volunteer reported `count` conversations, held on one day in one unit.
      x-subject: conversation/{conversation_id}
      type: object
      properties:
        conversation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        arena:
          type: string
          enum:
          - door
          - workplace
          - neighbourhood
          - online
          - member_activity
          - own_network
          - phone
          description: This list may grow within the version. Accept values that you do not know.
        online:
          type: boolean
        held_on:
          type: string
          format: date
        count:
          type: integer
          minimum: 1
          maximum: 500
        campaign_id:
          type: string
          format: uuid
      required:
      - conversation_id
      - unit
      - arena
      - online
      - held_on
      - count
    campaign.conversation_voided.v1:
      title: campaign.conversation_voided.v1
      description: A conversation report was voided. The fields repeat the report's values.
      x-subject: conversation/{conversation_id}
      type: object
      properties:
        conversation_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        arena:
          type: string
          enum:
          - door
          - workplace
          - neighbourhood
          - online
          - member_activity
          - own_network
          - phone
          description: This list may grow within the version. Accept values that you do not know.
        online:
          type: boolean
        held_on:
          type: string
          format: date
        count:
          type: integer
          minimum: 1
          maximum: 500
        campaign_id:
          type: string
          format: uuid
      required:
      - conversation_id
      - unit
      - arena
      - online
      - held_on
      - count
    campaign.leader_asked.v1:
      title: campaign.leader_asked.v1
      description: A member was asked to lead an activity.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        member_id:
          type: string
          format: uuid
      required:
      - activity_id
      - member_id
    campaign.proposal_answered.v1:
      title: campaign.proposal_answered.v1
      description: A policy proposal from `unit` was answered, declined, or put to members in a poll.
      x-subject: proposal/{proposal_id}
      type: object
      properties:
        proposal_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        source:
          type: string
          enum:
          - member
          - meeting
          - doors
          description: This list may grow within the version. Accept values that you do not know.
        answered_on:
          type: string
          format: date
      required:
      - proposal_id
      - unit
      - source
      - answered_on
    campaign.proposal_authors_alerted.v1:
      title: campaign.proposal_authors_alerted.v1
      description: Members' proposals got an outcome, or were passed to `unit`, so their authors are mailed.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        proposal_ids:
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: string
            format: uuid
      required:
      - unit
      - proposal_ids
    campaign.proposal_received.v1:
      title: campaign.proposal_received.v1
      description: A unit received a policy proposal. Its id is left out to protect the author.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        source:
          type: string
          enum:
          - member
          - meeting
          - doors
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - unit
      - source
    campaign.seat_assigned.v1:
      title: campaign.seat_assigned.v1
      description: A member or a prospect on the waiting list got a seat.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        signup_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        prospect_id:
          type: string
          format: uuid
      required:
      - activity_id
      - signup_id
    campaign.seat_released.v1:
      title: campaign.seat_released.v1
      description: A member or prospect gave up or lost their seat in an upcoming activity. Use `seat_changes`,
        which counts the events about the activity's sign-ups, to detect duplicates. After a restore from
        a backup, a release can be published again with a new event id, but with the same person, `activity_id`
        and `seat_changes`. Erasing a person does not publish this event.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        signup_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        prospect_id:
          type: string
          format: uuid
        seat_changes:
          type: integer
          minimum: 0
          maximum: 9007199254740991
      required:
      - activity_id
      - signup_id
      - seat_changes
    campaign.signup_recorded.v1:
      title: campaign.signup_recorded.v1
      description: A member or a prospect signed up for an activity, or joined its waiting list (`waiting`).
        Also published when a member who was wrongly recorded as having left gets a sign-up back.
      x-subject: activity/{activity_id}
      type: object
      properties:
        activity_id:
          type: string
          format: uuid
        activity_ids:
          type: array
          items:
            type: string
            format: uuid
        signup_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        prospect_id:
          type: string
          format: uuid
        waiting:
          type: boolean
      required:
      - activity_id
      - signup_id
      - waiting
    campaign.topic_added.v1:
      title: campaign.topic_added.v1
      description: A topic was added to the party's topic list.
      x-subject: topic/{word}
      type: object
      properties:
        word:
          type: string
          minLength: 1
          maxLength: 50
          examples:
          - skola
      required:
      - word
    campaign.visits_logged.v1:
      title: campaign.visits_logged.v1
      description: Door-knocking was logged for one day in one area, either door by door or as totals.
        The event has the number of doors with each outcome.
      x-subject: area/{area_id}
      type: object
      properties:
        area_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        visited_on:
          type: string
          format: date
        no_answer:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        declined:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        return_later:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        conversation:
          type: integer
          minimum: 0
          maximum: 9007199254740991
      required:
      - area_id
      - unit
      - visited_on
      - no_answer
      - declined
      - return_later
      - conversation
    campaign.visits_voided.v1:
      title: campaign.visits_voided.v1
      description: Door-knocking that had been logged for one day in one area was voided. The event has
        the number of doors with each outcome.
      x-subject: area/{area_id}
      type: object
      properties:
        area_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        visited_on:
          type: string
          format: date
        no_answer:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        declined:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        return_later:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        conversation:
          type: integer
          minimum: 0
          maximum: 9007199254740991
      required:
      - area_id
      - unit
      - visited_on
      - no_answer
      - declined
      - return_later
      - conversation
    campaign.year_counted.v1:
      title: campaign.year_counted.v1
      description: The number of distinct volunteers and workplaces in a year's conversation reports.
        The counts cover a unit and the units below it. They are published for the party, districts and
        branches whenever a count changes.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        year:
          type: integer
          minimum: 1900
          maximum: 9998
        volunteers:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        workplaces:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - unit
      - year
      - volunteers
      - workplaces
      - version
    mail.address_bounced.v1:
      title: mail.address_bounced.v1
      description: Mail to a member or prospect bounced on three occasions in a row, the first at `since`.
        `address_id` is an opaque id of the e-mail address, which only the membership service can use.
      x-subject: person/{person_id}
      type: object
      properties:
        person_id:
          type: string
          format: uuid
        address_id:
          type: string
          format: uuid
        since:
          type: string
          format: date-time
      required:
      - person_id
      - address_id
      - since
    mail.call_choice_changed.v1:
      title: mail.call_choice_changed.v1
      description: A member or prospect asked not to be called, or agreed to be called again. The event
        with the highest `version` is the current one.
      x-subject: person/{person_id}
      type: object
      properties:
        person_id:
          type: string
          format: uuid
        do_not_call:
          type: boolean
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - person_id
      - do_not_call
      - version
    mail.consent_withdrawn.v1:
      title: mail.consent_withdrawn.v1
      description: A prospect withdrew their consent by using the unsubscribe link in a mail. `address_id`
        is an opaque id of the e-mail address that the mail was sent to.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        address_id:
          type: string
          format: uuid
      required:
      - prospect_id
      - address_id
    mail.course_offer_bounced.v1:
      title: mail.course_offer_bounced.v1
      description: A mailed invitation to a course bounced, so the earlier `course_offered` does not count.
      x-subject: member/{member_id}
      type: object
      properties:
        offer_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        session_id:
          type: string
          format: uuid
        offered_on:
          type: string
          format: date
      required:
      - offer_id
      - member_id
      - session_id
      - offered_on
    mail.course_offered.v1:
      title: mail.course_offered.v1
      description: The mail server accepted a message that invites a member to a course.
      x-subject: member/{member_id}
      type: object
      properties:
        offer_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        session_id:
          type: string
          format: uuid
        offered_on:
          type: string
          format: date
      required:
      - offer_id
      - member_id
      - session_id
      - offered_on
    membership.address_changed.v1:
      title: membership.address_changed.v1
      description: A member's e-mail address was added, replaced or removed after the registration. A
        merge, or undoing one, publishes this event for both records. `had_address` is true if there is
        a former address to notify. If `cause` is `number_added` or `number_changed`, only the number
        that identifies the member in single sign-on has changed. `is_imposed` is true if the member did
        not make the change, which may therefore let somebody else sign in as them. It is false for a
        record that keeps its address through a merge.
      x-subject: member/{member_id}
      type: object
      properties:
        change_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        had_address:
          type: boolean
        is_imposed:
          type: boolean
        cause:
          type: string
          enum:
          - edit
          - import
          - merge
          - merge_void
          - number_added
          - number_changed
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - change_id
      - member_id
      - had_address
      - is_imposed
      - cause
    membership.address_requested.v1:
      title: membership.address_requested.v1
      description: A member asked to change their e-mail address, and must confirm with a mailed code.
      x-subject: member/{member_id}
      type: object
      properties:
        request_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
      required:
      - request_id
      - member_id
    membership.application_declined.v1:
      title: membership.application_declined.v1
      description: A registrar declined a confirmed application for membership.
      x-subject: application/{application_id}
      type: object
      properties:
        application_id:
          type: string
          format: uuid
      required:
      - application_id
    membership.application_submitted.v1:
      title: membership.application_submitted.v1
      description: Somebody submitted the public form for joining the party. The event only triggers a
        mail to the applicant. To count new members, use `member_joined`.
      x-subject: application/{application_id}
      type: object
      properties:
        application_id:
          type: string
          format: uuid
      required:
      - application_id
    membership.commitment_fulfilled.v1:
      title: membership.commitment_fulfilled.v1
      description: A unit fulfilled a commitment, which is a duty that the party's programme gives it.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        key:
          type: string
          pattern: ^[a-z_]+([.][a-z_]+)?$
          examples:
          - planning.open_activity
        fulfilled_on:
          type: string
          format: date
      required:
      - unit
      - key
      - fulfilled_on
    membership.commitment_reopened.v1:
      title: membership.commitment_reopened.v1
      description: A unit's commitment (a duty set by the party) was fulfilled, but no longer is. Either
        the event that fulfilled the commitment was undone, or the required role became vacant on `reopened_on`.
        Each reopening cancels one `commitment_fulfilled` event. To get the state on a given day, count
        the fulfilments up to that day and subtract the reopenings. For a yearly commitment, count only
        that year's events.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        key:
          type: string
          pattern: ^[a-z_]+([.][a-z_]+)?$
          examples:
          - planning.open_activity
        reopened_on:
          type: string
          format: date
      required:
      - unit
      - key
      - reopened_on
    membership.lapses_counted.v1:
      title: membership.lapses_counted.v1
      description: The number of a unit's members who have not renewed their membership fee changed. Use
        it to foresee departures. It counts the unit's own members whose fee has expired, or expires this
        year, by the month of their last paid day (or of a later move to the unit). `month` is that month's
        first day. `unrenewed` is the change in their number. `lapsed` is the change in how many of them
        have been unpaid for longer than the programme's `lapse_months`. For example, if a member whose
        fee expired on 31 March pays for another year in May, `month` is 1 March and `unrenewed` is -1.
        Add up the events for a unit and month to get the current totals.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        month:
          type: string
          format: date
        unrenewed:
          type: integer
          minimum: -1000000
          maximum: 1000000
        lapsed:
          type: integer
          minimum: -1000000
          maximum: 1000000
      required:
      - unit
      - month
      - unrenewed
      - lapsed
    membership.list_exported.v1:
      title: membership.list_exported.v1
      description: Somebody exported a list of members in `unit`. `chair_ids` are the chairs to notify.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        day:
          type: string
          format: date
        chair_ids:
          type: array
          items:
            type: string
            format: uuid
      required:
      - unit
      - day
      - chair_ids
    membership.member_confirmed.v1:
      title: membership.member_confirmed.v1
      description: A member who joined online was verified by a payment, a welcome call or an officer.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        confirmed_at:
          type: string
          format: date-time
      required:
      - member_id
      - confirmed_at
    membership.member_erased.v1:
      title: membership.member_erased.v1
      description: A member was erased, after leaving or because their personal details are protected.
        Subscribers erase their data about the member, but keep their counts.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
      required:
      - member_id
    membership.member_joined.v1:
      title: membership.member_joined.v1
      description: A person joined or rejoined the party. `joined_on` is a day, a month or a year. If
        it is unknown, it is omitted and the member does not count as recruited. Only a member with an
        exact day is due a welcome call. `rejoined` is true for a former member. `was_prospect` is true
        if the person was a prospect before joining. `prospect_id` is omitted when a correction republishes
        this event. `has_code_name` is true if a correction concerns a pseudonymised member, who is owed
        no training. `imported` is true if the membership came from a file, and then no welcome mail is
        sent. `imported_on` is the day on which a membership that began elsewhere entered the register.
        `confirmed_at` is omitted while nobody has verified a person who joined online. `member_confirmed`
        reports the verification.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        joined_on:
          type: string
          pattern: ^[0-9]{4}(-[0-9]{2}){0,2}$
          examples:
          - '2026-05-01'
          - 2026-05
          - '2026'
        source:
          type: string
          enum:
          - digital
          - recruiter
          - conversation
          - activity
          - union
          - import
          description: This list may grow within the version. Accept values that you do not know.
        rejoined:
          type: boolean
        previous_left_on:
          type: string
          format: date
        was_prospect:
          type: boolean
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        prospect_id:
          type: string
          format: uuid
        has_code_name:
          type: boolean
        imported:
          type: boolean
        imported_on:
          type: string
          format: date
        confirmed_at:
          type: string
          format: date-time
      required:
      - member_id
      - unit
      - source
      - rejoined
    membership.member_left.v1:
      title: membership.member_left.v1
      description: A membership ended. A correction can publish this event again for an old membership.
        `rejoined` is then true if the person has since rejoined the party.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        left_on:
          type: string
          format: date
        reason:
          type: string
          enum:
          - own_request
          - unpaid
          - death
          - exclusion
          description: This list may grow within the version. Accept values that you do not know.
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        rejoined:
          type: boolean
      required:
      - member_id
      - unit
      - left_on
      - reason
    membership.member_merged.v1:
      title: membership.member_merged.v1
      description: A duplicate member was merged into the member `into_id`. One event is published for
        each of the duplicate's membership periods. Subscribers should undo that period's `member_joined`
        in `unit` and each of its transfers. If `left_on` is set, they should also undo the `member_left`
        in `left_unit`.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        into_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        joined_on:
          type: string
          pattern: ^[0-9]{4}(-[0-9]{2}){0,2}$
          examples:
          - '2026-05-01'
          - 2026-05
          - '2026'
        source:
          type: string
          enum:
          - digital
          - recruiter
          - conversation
          - activity
          - union
          - import
          description: This list may grow within the version. Accept values that you do not know.
        transfers:
          type: array
          items:
            type: object
            properties:
              from_unit:
                type: string
                pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
                minLength: 1
                maxLength: 64
                description: 'A unit''s code: letters, digits and hyphens, at most 64.'
                examples:
                - '1280'
                - SE
                - stockholms-lan
                - 1280-rosengard
              to_unit:
                type: string
                pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
                minLength: 1
                maxLength: 64
                description: 'A unit''s code: letters, digits and hyphens, at most 64.'
                examples:
                - '1280'
                - SE
                - stockholms-lan
                - 1280-rosengard
              'on':
                type: string
                format: date
            required:
            - from_unit
            - to_unit
            - 'on'
        previous_left_on:
          type: string
          format: date
        imported_on:
          type: string
          format: date
        left_unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        left_on:
          type: string
          format: date
        reason:
          type: string
          enum:
          - own_request
          - unpaid
          - death
          - exclusion
          description: This list may grow within the version. Accept values that you do not know.
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - member_id
      - into_id
      - unit
      - source
      - transfers
    membership.member_transferred.v1:
      title: membership.member_transferred.v1
      description: A member moved to another unit. This does not count as joining or leaving the party.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        from_unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        to_unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        'on':
          type: string
          format: date
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - member_id
      - from_unit
      - to_unit
      - 'on'
    membership.member_welcomed.v1:
      title: membership.member_welcomed.v1
      description: A new member got their welcome call before the deadline, whether or not they answered.
        `unit` and `joined_on` are where and when the membership began. The event is published at most
        once per membership, and never for a membership with the source `import`.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        joined_on:
          type: string
          format: date
      required:
      - member_id
      - unit
      - joined_on
    membership.membership_voided.v1:
      title: membership.membership_voided.v1
      description: The earlier events about a membership were wrong. One event is published for each of
        the member's membership periods. Subscribers should undo that period's `member_joined` in `unit`
        and each of its transfers. If `left_on` is set, they should also undo the `member_left` in `left_unit`.
        The corrected events follow, with the same `revision` as this event.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        joined_on:
          type: string
          pattern: ^[0-9]{4}(-[0-9]{2}){0,2}$
          examples:
          - '2026-05-01'
          - 2026-05
          - '2026'
        source:
          type: string
          enum:
          - digital
          - recruiter
          - conversation
          - activity
          - union
          - import
          description: This list may grow within the version. Accept values that you do not know.
        transfers:
          type: array
          items:
            type: object
            properties:
              from_unit:
                type: string
                pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
                minLength: 1
                maxLength: 64
                description: 'A unit''s code: letters, digits and hyphens, at most 64.'
                examples:
                - '1280'
                - SE
                - stockholms-lan
                - 1280-rosengard
              to_unit:
                type: string
                pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
                minLength: 1
                maxLength: 64
                description: 'A unit''s code: letters, digits and hyphens, at most 64.'
                examples:
                - '1280'
                - SE
                - stockholms-lan
                - 1280-rosengard
              'on':
                type: string
                format: date
            required:
            - from_unit
            - to_unit
            - 'on'
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        previous_left_on:
          type: string
          format: date
        imported_on:
          type: string
          format: date
        was_prospect:
          type: boolean
        left_unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        left_on:
          type: string
          format: date
        reason:
          type: string
          enum:
          - own_request
          - unpaid
          - death
          - exclusion
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - member_id
      - unit
      - source
      - transfers
      - revision
    membership.mentorship_ended.v1:
      title: membership.mentorship_ended.v1
      description: A mentorship ended.
      x-subject: mentorship/{mentorship_id}
      type: object
      properties:
        mentorship_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        ended_on:
          type: string
          format: date
      required:
      - mentorship_id
      - unit
      - ended_on
    membership.mentorship_started.v1:
      title: membership.mentorship_started.v1
      description: A member got a mentor.
      x-subject: mentorship/{mentorship_id}
      type: object
      properties:
        mentorship_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        started_on:
          type: string
          format: date
      required:
      - mentorship_id
      - unit
      - started_on
    membership.mentorship_voided.v1:
      title: membership.mentorship_voided.v1
      description: A mentorship was ended by mistake on `ended_on`, and has been reopened. Subscribers
        should undo the mentorship's start and end events. New events with the mentorship's current state
        follow.
      x-subject: mentorship/{mentorship_id}
      type: object
      properties:
        mentorship_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        started_on:
          type: string
          format: date
        ended_on:
          type: string
          format: date
      required:
      - mentorship_id
      - unit
      - started_on
      - ended_on
    membership.merge_voided.v1:
      title: membership.merge_voided.v1
      description: An earlier merge of a member into `into_id` was a mistake and has been undone. The
        member's membership events are published again, with this `revision`.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        into_id:
          type: string
          format: uuid
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - member_id
      - into_id
      - revision
    membership.opt_out_recorded.v1:
      title: membership.opt_out_recorded.v1
      description: An officer or an imported file reported that a member wants no mail, or no calls. A
        choice that the member makes after `recorded_at` takes precedence.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        channel:
          type: string
          enum:
          - mail
          - calls
          description: This list may grow within the version. Accept values that you do not know.
        recorded_at:
          type: string
          format: date-time
      required:
      - member_id
      - channel
      - recorded_at
    membership.panel_answered.v1:
      title: membership.panel_answered.v1
      description: A member answered the member survey. The event reveals neither the member nor the day.
        Answers are published when the survey round (`wave_id`) closes, in groups of at least 10 per question.
        `closed_on` is the round's last day, which is the same for all of its answers. `unit` is normally
        the member's district. It is the whole party if the district had so few invitations or answers
        that a member could be identified. Grades range from 1 (not at all) to 5 (very much). `rewarding`
        is only asked of members who took part in a local activity in the last 30 days.
      x-subject: panel_wave/{wave_id}
      type: object
      properties:
        wave_id:
          type: string
          format: uuid
        closed_on:
          type: string
          format: date
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        participated:
          type: boolean
        rewarding:
          type: integer
          minimum: 1
          maximum: 5
        voice_matters:
          type: integer
          minimum: 1
          maximum: 5
        influence_local:
          type: integer
          minimum: 1
          maximum: 5
        influence_regional:
          type: integer
          minimum: 1
          maximum: 5
        influence_national:
          type: integer
          minimum: 1
          maximum: 5
      required:
      - wave_id
      - closed_on
      - unit
      - participated
      - voice_matters
      - influence_local
      - influence_regional
      - influence_national
    membership.panel_sample_drawn.v1:
      title: membership.panel_sample_drawn.v1
      description: A random sample of members was drawn for the member survey. The event names none of
        them.
      x-subject: panel_wave/{wave_id}
      type: object
      properties:
        wave_id:
          type: string
          format: uuid
        draw_id:
          type: string
          format: uuid
      required:
      - wave_id
      - draw_id
    membership.petition_outcome_written.v1:
      title: membership.petition_outcome_written.v1
      description: An officer published a petition's outcome. Each event lists up to 1,000 signers to
        mail.
      x-subject: petition/{petition_id}
      type: object
      properties:
        petition_id:
          type: string
          format: uuid
        signature_ids:
          type: array
          items:
            type: string
            format: uuid
      required:
      - petition_id
      - signature_ids
    membership.prospect_ask_voided.v1:
      title: membership.prospect_ask_voided.v1
      description: A `prospect_asked` event was a mistake, and subscribers should undo its effects.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        asked_on:
          type: string
          format: date
      required:
      - prospect_id
      - unit
      - asked_on
    membership.prospect_asked.v1:
      title: membership.prospect_asked.v1
      description: A prospect was asked to join the party.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        asked_on:
          type: string
          format: date
      required:
      - prospect_id
      - unit
      - asked_on
    membership.prospect_erased.v1:
      title: membership.prospect_erased.v1
      description: A prospect was erased, on request or because the retention period expired. Subscribers
        must forget the id, but keep their counts.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
      required:
      - prospect_id
    membership.prospect_linked.v1:
      title: membership.prospect_linked.v1
      description: A prospect is the same person as a new member, who inherits their sign-ups and mail
        choices. One person can have several prospect records. This event is published for each of them,
        except the record that `member_joined` names.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
      required:
      - prospect_id
      - member_id
    membership.prospect_registered.v1:
      title: membership.prospect_registered.v1
      description: A person agreed on `registered_on` to be contacted about membership.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        source:
          type: string
          enum:
          - digital
          - recruiter
          - conversation
          - activity
          - union
          - import
          description: This list may grow within the version. Accept values that you do not know.
        registered_on:
          type: string
          format: date
      required:
      - prospect_id
      - unit
      - source
      - registered_on
    membership.prospect_signed_up.v1:
      title: membership.prospect_signed_up.v1
      description: A person signed up for an activity on the public page. The sign-up is unverified. If
        a prospect signs up for the same activity twice, the later sign-up has the greater `signup_id`.
        `series` is true if the sign-up includes the later dates of a repeating activity, and left out
        otherwise.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        activity_id:
          type: string
          format: uuid
        signup_id:
          type: string
          format: uuid
        series:
          type: boolean
      required:
      - prospect_id
      - activity_id
      - signup_id
    membership.prospect_signup_withdrawn.v1:
      title: membership.prospect_signup_withdrawn.v1
      description: A sign-up from the public page was withdrawn, and the person stays a prospect.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        activity_id:
          type: string
          format: uuid
        signup_id:
          type: string
          format: uuid
      required:
      - prospect_id
      - activity_id
      - signup_id
    membership.prospect_withdrawn.v1:
      title: membership.prospect_withdrawn.v1
      description: Everything that a prospect submitted on public forms was withdrawn or discarded as
        spam. The person no longer counts as a prospect, and their activity sign-ups no longer apply.
        `asked_on` is the day the person was first invited to join the party.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        source:
          type: string
          enum:
          - digital
          - recruiter
          - conversation
          - activity
          - union
          - import
          description: This list may grow within the version. Accept values that you do not know.
        registered_on:
          type: string
          format: date
        asked_on:
          type: string
          format: date
      required:
      - prospect_id
      - unit
      - source
      - registered_on
    membership.reading_limit_passed.v1:
      title: membership.reading_limit_passed.v1
      description: Somebody with rights in `unit` read the details of more than 500 people on `day`. Exported
        lists and mailings do not count. `chair_ids` are the chairs to notify.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        day:
          type: string
          format: date
        chair_ids:
          type: array
          items:
            type: string
            format: uuid
      required:
      - unit
      - day
      - chair_ids
    membership.report_recipient_alerted.v1:
      title: membership.report_recipient_alerted.v1
      description: A recipient has new harassment reports. Published at most once a day, at 09:00.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
      required:
      - member_id
    membership.report_recipient_changed.v1:
      title: membership.report_recipient_changed.v1
      description: A member became a recipient of harassment reports, or lost access to all such reports.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        is_recipient:
          type: boolean
      required:
      - member_id
      - is_recipient
    membership.report_recipient_reset.v1:
      title: membership.report_recipient_reset.v1
      description: A recipient of harassment reports had their passkeys reset, or their e-mail address
        changed. `partner_ids` are the other recipients of the same reports, who should be notified.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        partner_ids:
          type: array
          items:
            type: string
            format: uuid
      required:
      - member_id
      - partner_ids
    membership.role_ended.v1:
      title: membership.role_ended.v1
      description: A member's role in a unit, such as treasurer, or volunteer task, such as mentor, ended.
        `first` (their first role) and `days_since_joined` repeat the values in `role_started`.
      x-subject: role/{role_id}
      type: object
      properties:
        role_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        role:
          type: string
          minLength: 1
          maxLength: 40
          examples:
          - elected_office
          - mentor
        sphere:
          type: string
          enum:
          - party
          - off_board
          - public
          description: This list may grow within the version. Accept values that you do not know.
        elected:
          type: boolean
        ended_on:
          type: string
          format: date
        first:
          type: boolean
        days_since_joined:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - role_id
      - member_id
      - unit
      - role
      - ended_on
      - first
    membership.role_started.v1:
      title: membership.role_started.v1
      description: A member started a role in a unit, such as treasurer, or a volunteer task, such as
        mentor. `first` is true for the member's first role. `days_since_joined` counts from the member's
        latest join date, and is omitted if they were imported or the date is unknown. `uninvited` is
        true if the member gets no invitation to sign in, because the role was imported or their e-mail
        address is shared. `veteran` is true for an imported role that may be over six months old, so
        nobody knows whether the member was trained for it. `elected` is true for one of the party's own
        roles that is filled by election. It is omitted for the role `elected_office`, which is always
        elected. `sphere` says whether an elected office is on the unit's board (`party`), off the board
        like an auditor (`off_board`), or `public`.
      x-subject: role/{role_id}
      type: object
      properties:
        role_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        role:
          type: string
          minLength: 1
          maxLength: 40
          examples:
          - elected_office
          - mentor
        sphere:
          type: string
          enum:
          - party
          - off_board
          - public
          description: This list may grow within the version. Accept values that you do not know.
        elected:
          type: boolean
        started_on:
          type: string
          format: date
        first:
          type: boolean
        days_since_joined:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        uninvited:
          type: boolean
        veteran:
          type: boolean
      required:
      - role_id
      - member_id
      - unit
      - role
      - started_on
      - first
    membership.role_term_changed.v1:
      title: membership.role_term_changed.v1
      description: The term of a member's role expired, or the member was re-elected after it had expired.
        Between terms, the member keeps the role and its access, but does not count as elected. `term_changes`
        alternates between the first day without a term and the first day of the next term. For example,
        a term that ends on 31 March and a re-election on 10 May give 1 April and 10 May. Each event repeats
        the earlier dates, so keep the longest list for each `role_id`, even after a correction has raised
        the role's `revision`.
      x-subject: role/{role_id}
      type: object
      properties:
        role_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        role:
          type: string
          minLength: 1
          maxLength: 40
          examples:
          - elected_office
          - mentor
        elected:
          type: boolean
        term_changes:
          type: array
          items:
            type: string
            format: date
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - role_id
      - member_id
      - unit
      - role
      - term_changes
    membership.role_voided.v1:
      title: membership.role_voided.v1
      description: The earlier events about a member's role were wrong. Subscribers should undo its `role_started`
        and `role_ended` events. If the role was corrected rather than removed, new events with this `revision`
        follow. `veteran` marks an imported role that may be over six months old, as in `role_started`.
      x-subject: role/{role_id}
      type: object
      properties:
        role_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        role:
          type: string
          minLength: 1
          maxLength: 40
          examples:
          - elected_office
          - mentor
        sphere:
          type: string
          enum:
          - party
          - off_board
          - public
          description: This list may grow within the version. Accept values that you do not know.
        elected:
          type: boolean
        started_on:
          type: string
          format: date
        first:
          type: boolean
        days_since_joined:
          type: integer
          minimum: 0
          maximum: 9007199254740991
        revision:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        ended_on:
          type: string
          format: date
        veteran:
          type: boolean
      required:
      - role_id
      - member_id
      - unit
      - role
      - started_on
      - first
      - revision
    membership.segment_counted.v1:
      title: membership.segment_counted.v1
      description: The number of members in a segment, such as young members, in a district or the party.
        Segments ending in `_recruited` count only members who joined that year. The event is published
        daily. To protect individuals, the count is updated only after enough members have joined or left.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        'on':
          type: string
          format: date
        segment:
          type: string
          enum:
          - young
          - union_active
          - union_official
          - age_unknown
          - union_unknown
          - young_recruited
          - union_active_recruited
          - union_official_recruited
          - age_unknown_recruited
          - union_unknown_recruited
          description: This list may grow within the version. Accept values that you do not know.
        count:
          type: integer
          minimum: 5
          maximum: 9007199254740991
      required:
      - unit
      - 'on'
      - segment
      - count
    membership.signature_submitted.v1:
      title: membership.signature_submitted.v1
      description: Somebody submitted the form for signing a petition. The event only triggers a mail
        to the signer. To count signatures, use `signatures_counted`.
      x-subject: signature/{signature_id}
      type: object
      properties:
        signature_id:
          type: string
          format: uuid
      required:
      - signature_id
    membership.signatures_counted.v1:
      title: membership.signatures_counted.v1
      description: The number of petition signatures that a unit collected on one day went up or down.
        The event names no petition. A signer can become a prospect at the same moment, so a subscriber
        could otherwise tell what that person signed.
      x-subject: unit/{unit}
      type: object
      properties:
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        counted_on:
          type: string
          format: date
        change:
          type: integer
          minimum: -1000000
          maximum: 1000000
      required:
      - unit
      - counted_on
      - change
    membership.subscription_requested.v1:
      title: membership.subscription_requested.v1
      description: A prospect is asked to confirm a request for mailings that was made on the public form.
        Anybody can enter another person's e-mail address, so do not treat this event as consent.
      x-subject: prospect/{prospect_id}
      type: object
      properties:
        prospect_id:
          type: string
          format: uuid
      required:
      - prospect_id
    membership.unit_changed.v1:
      title: membership.unit_changed.v1
      description: A unit was renamed, moved, closed or reopened, effective from `valid_from`.
      x-subject: unit/{code}
      type: object
      properties:
        code:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        name:
          type: string
          minLength: 1
          maxLength: 200
          examples:
          - Malmö
        kind:
          type: string
          enum:
          - party
          - district
          - branch
          - association
          - club
          - side_organisation
          description: This list may grow within the version. Accept values that you do not know.
        parent:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        population:
          type: integer
          minimum: 0
          maximum: 1000000000
        open:
          type: boolean
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        valid_from:
          type: string
          format: date
      required:
      - code
      - name
      - kind
      - open
      - version
      - valid_from
    membership.unit_merged.v1:
      title: membership.unit_merged.v1
      description: A unit was closed on `merged_on`, and the unit `into` takes over everything it had
        planned. The closing, each child unit's move and each member's transfer have their own events.
      x-subject: unit/{code}
      type: object
      properties:
        code:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        into:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        merged_on:
          type: string
          format: date
      required:
      - code
      - into
      - merged_on
    membership.unit_registered.v1:
      title: membership.unit_registered.v1
      description: A unit was added to the organisation. `valid_from` is its first day.
      x-subject: unit/{code}
      type: object
      properties:
        code:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        name:
          type: string
          minLength: 1
          maxLength: 200
          examples:
          - Malmö
        kind:
          type: string
          enum:
          - party
          - district
          - branch
          - association
          - club
          - side_organisation
          description: This list may grow within the version. Accept values that you do not know.
        parent:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        population:
          type: integer
          minimum: 0
          maximum: 1000000000
        open:
          type: boolean
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        valid_from:
          type: string
          format: date
      required:
      - code
      - name
      - kind
      - open
      - version
      - valid_from
    membership.welcome_voided.v1:
      title: membership.welcome_voided.v1
      description: A welcome call no longer counts, as it was voided or the membership was corrected or
        merged. Subscribers should undo one `member_welcomed` with the same fields.
      x-subject: member/{member_id}
      type: object
      properties:
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        joined_on:
          type: string
          format: date
      required:
      - member_id
      - unit
      - joined_on
    metrics.goal_status_changed.v1:
      title: metrics.goal_status_changed.v1
      description: The status of a goal changed for the party, a district or a branch. Each change is
        published once, within about a minute. A status can also change just because time passes. Use
        `version` to order events for the same goal, unit and year. `carried_from` is the earlier year
        for which the target was set, if it has carried over.
      x-subject: goal/{goal}/{unit}/{year}
      type: object
      properties:
        goal:
          type: string
          minLength: 1
          maxLength: 60
          examples:
          - members_recruited
          - conversations
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        year:
          type: integer
          minimum: 2000
          maximum: 2100
        status:
          type: string
          enum:
          - met
          - on_pace
          - behind
          - missed
          - no_target
          - no_baseline
          - not_started
          - too_early
          - not_measured
          - no_clear_change
          - too_close
          description: This list may grow within the version. Accept values that you do not know.
        previous:
          type: string
          enum:
          - met
          - on_pace
          - behind
          - missed
          - no_target
          - no_baseline
          - not_started
          - too_early
          - not_measured
          - no_clear_change
          - too_close
          description: This list may grow within the version. Accept values that you do not know.
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        value:
          type: number
          minimum: -9007199254740992.0
        target:
          type: number
          minimum: 0.0
        carried_from:
          type: integer
          minimum: 2000
          maximum: 2100
      required:
      - goal
      - unit
      - year
      - status
      - previous
      - version
    metrics.target_broken_down.v1:
      title: metrics.target_broken_down.v1
      description: A unit's target for a year was divided among its child units.
      x-subject: goal/{goal}/{unit}/{year}
      type: object
      properties:
        goal:
          type: string
          minLength: 1
          maxLength: 60
          examples:
          - members_recruited
          - conversations
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        year:
          type: integer
          minimum: 2000
          maximum: 2100
      required:
      - goal
      - unit
      - year
    training.course_completed.v1:
      title: training.course_completed.v1
      description: A member completed a course. If a completion is voided, the member can complete the
        course again, even on the same day. The new completion has another `completion_id`, so do not
        deduplicate by member and course.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        course_id:
          type: string
          format: uuid
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          - conversation_campaign
          - social_media
          - digital_tools
          - union_political
          - academy
          - study_circle
          - argument_training
          description: This list may grow within the version. Accept values that you do not know.
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        completed_on:
          type: string
          format: date
        completion_id:
          type: string
          format: uuid
      required:
      - session_id
      - course_id
      - kind
      - member_id
      - unit
      - completed_on
    training.course_completion_voided.v1:
      title: training.course_completion_voided.v1
      description: A completion was voided as a mistake. This reverses the `course_completed` event with
        the same `completion_id`. If that event was published without a `completion_id`, match it by the
        other fields, which are equal.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        course_id:
          type: string
          format: uuid
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          - conversation_campaign
          - social_media
          - digital_tools
          - union_political
          - academy
          - study_circle
          - argument_training
          description: This list may grow within the version. Accept values that you do not know.
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        completed_on:
          type: string
          format: date
        completion_id:
          type: string
          format: uuid
      required:
      - session_id
      - course_id
      - kind
      - member_id
      - unit
      - completed_on
    training.enrolment_recorded.v1:
      title: training.enrolment_recorded.v1
      description: A member enrolled in a course session that has a date and is not over. `waiting` is
        true if they are on the waiting list. The event is published again, with the same `enrolment_id`,
        if the member re-enrols or a withdrawn enrolment is restored.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        enrolment_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        waiting:
          type: boolean
      required:
      - session_id
      - enrolment_id
      - member_id
      - waiting
    training.obligation_cancelled.v1:
      title: training.obligation_cancelled.v1
      description: A training obligation was cancelled. The member left the party, no longer holds an
        elected office, or was merged or erased.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.obligation_met.v1:
      title: training.obligation_met.v1
      description: The member was offered the training. `on_time` says whether the deadline was met. The
        event is published again with `completed_on` when the member has taken part.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.obligation_moved.v1:
      title: training.obligation_moved.v1
      description: An obligation to offer a member training got another unit or start date. Either the
        member moved to another unit, or an elected office with an earlier start date was recorded.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.obligation_opened.v1:
      title: training.obligation_opened.v1
      description: A member must be offered a kind of training, by `due_on` if there is a deadline. The
        obligation is the unit's duty to make that offer. Every `obligation_` event contains the obligation's
        whole state, so keep the event with the highest `version` for each `obligation_id`.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.obligation_overdue.v1:
      title: training.obligation_overdue.v1
      description: The deadline passed before the member was offered the training.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.obligation_reopened.v1:
      title: training.obligation_reopened.v1
      description: A member is again owed an offer of training. Either the earlier offer was withdrawn,
        or the member has a new elected office.
      x-subject: obligation/{obligation_id}
      type: object
      properties:
        obligation_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        unit:
          type: string
          pattern: ^[A-Za-z0-9](?:[A-Za-z0-9-]{0,62}[A-Za-z0-9])?$
          minLength: 1
          maxLength: 64
          description: 'A unit''s code: letters, digits and hyphens, at most 64.'
          examples:
          - '1280'
          - SE
          - stockholms-lan
          - 1280-rosengard
        kind:
          type: string
          enum:
          - digital_introduction
          - member_education
          - leader_education
          description: This list may grow within the version. Accept values that you do not know.
        opened_on:
          type: string
          format: date
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
        due_on:
          type: string
          format: date
        offered_on:
          type: string
          format: date
        completed_on:
          type: string
          format: date
        on_time:
          type: boolean
        status:
          type: string
          enum:
          - open
          - met
          - met_late
          - overdue
          - cancelled
          description: This list may grow within the version. Accept values that you do not know.
      required:
      - obligation_id
      - member_id
      - unit
      - kind
      - opened_on
      - version
    training.seat_assigned.v1:
      title: training.seat_assigned.v1
      description: A member on the waiting list of a course session got a seat.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        enrolment_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
      required:
      - session_id
      - enrolment_id
      - member_id
    training.seat_released.v1:
      title: training.seat_released.v1
      description: A member gave up or lost their seat in an upcoming course session. Use `seat_changes`,
        which counts the events about the session's enrolments, to detect duplicates. After a restore
        from a backup, a release can be published again with a new event id, but with the same person,
        `session_id` and `seat_changes`. Erasing a person does not publish this event.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        enrolment_id:
          type: string
          format: uuid
        member_id:
          type: string
          format: uuid
        seat_changes:
          type: integer
          minimum: 0
          maximum: 9007199254740991
      required:
      - session_id
      - enrolment_id
      - member_id
      - seat_changes
    training.session_cancelled.v1:
      title: training.session_cancelled.v1
      description: A course session was cancelled.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - session_id
      - version
    training.session_moved.v1:
      title: training.session_moved.v1
      description: A course session got another day, time, place or link.
      x-subject: session/{session_id}
      type: object
      properties:
        session_id:
          type: string
          format: uuid
        version:
          type: integer
          minimum: 1
          maximum: 9007199254740991
      required:
      - session_id
      - version
