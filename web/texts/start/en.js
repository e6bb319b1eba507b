export default {
  "start.title": "Sign in",
  "start.party": "the whole {party.one}",
  "start.privacy": "Privacy notice",
  "start.again": "Try again",
  "link.welcome": "Welcome",
  "link.gives": "You can report conversations in {unit} until {end}.",
  "link.begin": "Start",
  "link.replaces": "You are signed in for {unit}. If you press Start, you switch to {next}.",
  "link.used": "The link was already used somewhere else. Ask for a new one.",
  "link.other_ways": "Sign in another way",
  "link.ended": "The link has expired. Ask for a new one.",
  "link.revoked": "The link was withdrawn. Ask for a new one.",
  "problem.offline": "The page cannot reach the server.",
  "problem.cookies":
    "You cannot sign in, because your browser blocks cookies. Allow them for this site in its settings.",
  "problem.incomplete": "The link is incomplete. Copy all of it, and open it again.",
  "problem.send_first": {
    one: "{count} report from {unit} is not sent yet. Wait until it is, then start.",
    other: "{count} reports from {unit} are not sent yet. Wait until they are, then start.",
  },
};
