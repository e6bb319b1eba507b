/** The English texts that only `features/roles` uses. */

export default {
  "roles.address.bounced":
    "Mail to this address has bounced. Ask the member for a new one, and correct it in the register.",
  "roles.address.by_member": "the member",
  "roles.address.by_person": "a person whose name is not shown",
  "roles.address.by_system": "another system or the operator of Samtal",
  "roles.address.by_unknown": "another system or an erased person",
  "roles.address.details": "The name or other details were changed on {time} by {who}.",
  "roles.address.edit": "The address was changed on {time} by {who}.",
  "roles.address.goes_to": "The invitation goes to",
  "roles.address.import": "The address was changed on {time} in an import, by {who}.",
  "roles.address.is": "The e-mail address is",
  "roles.address.joining": "The details came on {time} by the form that anybody can fill in.",
  "roles.address.lower": "Somebody with fewer rights than you created or changed this record in the last 90 days.",
  "roles.address.lower_advice":
    "Whoever reads the invitation gets the access. Check the address with the member, in person or on a number that you already have.",
  "roles.address.merge": "Two records were merged on {time} by {who}.",
  "roles.address.merge_void": "A merge was undone on {time} by {who}.",
  "roles.address.none":
    "The member has no e-mail address. To sign in as an officer, they need one that no other member has.",
  "roles.address.number_added":
    "The number that signs the member in with a {party.one} account was entered on {time} by {who}. Whoever has that account gets the role's access.",
  "roles.address.number_changed":
    "The number that signs the member in with a {party.one} account was changed on {time} by {who}. Whoever has that account gets the role's access.",
  "roles.address.recent": "Ask the member whether it is right: whoever reads the invitation gets the access.",
  "roles.address.registration": "The member was registered on {time} by {who}.",
  "roles.address.shared":
    "Another member has the same address, so no invitation is sent there. To sign in as an officer, the member needs an e-mail address of their own.",
  "roles.address.unchanged": "The address has not changed since the member was registered.",
  "roles.address.was_shared":
    "Another member had this address too, and may still read it. Check that it is the member's own before you go on.",
  "roles.appoint_title": "Appoint {name}",
  "roles.appointed": "{name} is now {role} in {unit}.",
  "roles.appointed_after": "{name} is now {role} in {unit}, after {other}.",
  "roles.ended_own": "Your role has ended.",
  "roles.handed_over": "You have handed over the role.",
  "roles.held_by": "Present {role}: {names}",
  "roles.only_one": "The unit can have only one {role}.",
  "roles.replace": "Replace {name}",
  "roles.replace_about": "Their role and its access end today.",
  "roles.add": "Add one more",
  "roles.add_about": "Nobody leaves. They share the role.",
  "roles.choose_succession": "Choose what happens to the present holder.",
  "roles.next.invited": "An invitation is on its way by mail, and is valid for seven days.",
  "roles.next.no_address": "No invitation can be sent without an e-mail address. Enter one under “Invite”.",
  "roles.next.passkey": "They can already sign in, so no invitation is needed.",
  "roles.next.shared": "To sign in, they need an e-mail address of their own. Enter it under “Invite”.",
  "roles.next.uninvited": "No invitation has been sent. Choose “Invite”.",
  "roles.next.waiting": "An invitation is sent by mail as soon as possible.",
  "roles.refused.stale":
    "Somebody else has just ended that holder’s role, so nothing was saved. Check who holds the role, and save again.",
  "roles.refused.taken": "The unit can have only one {role}, and has one already. End that role first.",
  "roles.rights.leadership":
    "{name} may do everything in {unit}: see, change, export and erase the members’ personal data, lead the activities, send mailings, set targets, and appoint and remove others.",
  "roles.rights.party_leadership":
    "{name} may do everything in {unit}: see, change, export and erase every member’s personal data, send mailings, set targets, change the settings, and appoint and remove others, including you.",
  "roles.rights.campaigns":
    "{name} may plan activities, door-knocking and consultations in {unit}, and give volunteers access.",
  "roles.rights.register":
    "{name} may see, change, import, export and erase all personal data of the members in {unit}.",
  "roles.rights.training": "{name} may arrange courses in {unit}, follow the members’ training and invite them.",
  "roles.rights.union":
    "{name} may plan activities, workplace visits, door-knocking and consultations in {unit} and give volunteers access, and sees the contact details of members who agreed to union contact.",
  "roles.rights.welcome":
    "{name} may see the names, phone numbers and e-mail addresses of members and prospects in {unit}, record calls, register new members, invite them, and give them mentors and tasks.",
  "roles.other_titles": "Is it another title, such as auditor or a public office?",
  "roles.rights.activities": "{name} may plan activities in {unit}, invite members and record who came.",
  "roles.rights.mailings": "{name} may send mailings to the members.",
  "roles.rights.fees": "{name} may see and record who has paid the fee in {unit}, but cannot change the register.",
  "roles.rights.nominations":
    "{name} may read the nominations in {unit}, and sees the contact details of those who are nominated or have offered to stand.",
  "roles.rights.no_contacts": "The role shows the members’ names, but not their contact details.",
  "roles.rights.none": "{name} is shown with the role in {unit}. It gives no access.",
};
