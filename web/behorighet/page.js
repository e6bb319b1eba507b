/** The page where access is given and withdrawn: officers by their posts, and volunteers' phones. */

/** @import { Screen } from "../frame/types.js" */
/** @import { Resource } from "../parts/loading.js" */
import { get, getAll, post } from "../api/client.js";
import { renewToken } from "../api/requests.js";
import { openDialog } from "../parts/dialog.js";
import { html, nothing } from "../parts/html.js";
import { button, card, empty, page, tag } from "../parts/layout.js";
import { load, loadPages, part } from "../parts/loading.js";
import { act } from "../parts/notice.js";
import { phoneName } from "../parts/phone_name.js";
import { sharedLink } from "../parts/share.js";
import { Table } from "../parts/table.js";
import { unitName } from "../parts/unit_name.js";
import { formatInstant } from "../texts/formats.js";
import { t } from "../texts/text.js";
import { withdrawOfficer, withdrawPhone } from "./withdraw.js";

/** @typedef {Access["DeviceResponse"]} Device */
/** @typedef {Membership["ListedAssignment"] & {role: (typeof POSTS)[number]}} Post */

const PURPOSE = "Tillgång till sidorna";
const POSTS = /** @type {const} */ (["welcome_officer", "programme_officer"]);

/** @param {string} unit */
async function readPosts(unit) {
  const lists = POSTS.map(async (role) => {
    const posts = await getAll("/membership/assignments", { query: { unit, open: true, role }, purpose: PURPOSE });
    return posts.map((each) => ({ ...each, role }));
  });
  return (await Promise.all(lists)).flat();
}

/** @param {string} unit */
async function readOfficersDevices(unit) {
  return (await Promise.all(POSTS.map((role) => getAll("/access/sessions", { query: { unit, role } })))).flat();
}

/** @type {Screen} */
export default function access({ session, unit }) {
  const isLeader = session.role === "leader";
  const query = { unit: unit.code };
  // In an election week, the party has thousands of phones.
  const devices = loadPages((cursor) => get("/access/sessions", { query: { ...query, limit: 100, cursor } }));
  const officersDevices = load(async () => (isLeader ? readOfficersDevices(unit.code) : []));
  const links = load(async () => (isLeader ? getAll("/access/links", { query: { ...query, open: true } }) : []));
  const posts = load(async () => (isLeader ? readPosts(unit.code) : []));
  const areas = load(() => getAll("/campaign/areas", { query: { ...query, status: "assigned" } }));
  const deviceList = deviceTable({ isLeader, posts, areas, own: load(renewToken) });
  const postList = postTable(officersDevices, links);

  const officers = () => html`<p>${t("access.officers_about")}</p>
    ${part(posts, (list) => postList.view(list))}<p class="soft">${t("access.leaders_about")}</p>`;
  return () =>
    page(
      { title: t("access.title"), subtitle: unit.name },
      html`${card({ title: t("access.devices") }, html`<p>${t("access.lost")}</p>${part(devices, ({ items, more }) => deviceList.view(items, { more }))}`)}
        ${isLeader ? card({ title: t("access.officers") }, officers()) : nothing}`,
    );
}

/**
 * @param {{isLeader: boolean, posts: Resource<Post[]>, areas: Resource<Campaign["AreaResponse"][]>, own: Resource<Access["TokenResponse"]>}} sources
 * @returns {Table<Device>}
 */
function deviceTable({ isLeader, posts, areas, own }) {
  /** @param {Device} device */
  function nameOf({ subject, role }) {
    if (role === "volunteer") return phoneName(subject);
    return posts.value?.find((each) => each.member_id === subject)?.contact?.name ?? t(`role.${role}`);
  }
  /** @param {Device} device */
  function nameCell(device) {
    const name = nameOf(device);
    const details = [t(`role.${device.role}`), device.label].filter((text) => text && text !== name);
    return html`${name} ${device.subject === own.value?.subject ? tag(t("access.you"), "info") : nothing}
      <small class="detail">${details.join(", ")}</small>`;
  }
  /** @param {Device} device */
  function placeCell({ subject, unit }) {
    const held = areas.value?.filter((area) => area.assignment?.assignee === subject) ?? [];
    return html`${unitName(unit)}${held.map(({ name }) => html`<small class="detail">${name}</small>`)}`;
  }
  /** @param {Device} device */
  function withdrawButton(device) {
    const isPhone = device.role === "volunteer";
    if (!isPhone && !isLeader) return nothing;
    const label = t(device.state === "revoked" ? "access.clean_up" : "access.withdraw");
    const about = `${nameOf(device)}, ${unitName(device.unit)}`;
    const withdraw = () =>
      isPhone ? withdrawPhone(device) : withdrawOfficer(device, about, device.subject === own.value?.subject);
    return button(label, withdraw, { variant: "tertiary", about });
  }
  return new Table({
    label: t("access.devices"),
    key: (device) => device.id,
    empty: empty(t("access.nobody")),
    columns: [
      { label: t("access.who"), cell: nameCell },
      { label: t("access.place"), cell: placeCell },
      { label: t("access.last_used"), cell: ({ used_at }) => formatInstant(used_at) },
      {
        label: t("access.until"),
        cell: ({ state, until }) => (state === "open" ? formatInstant(until) : t(`access.state.${state}`)),
      },
      { cell: withdrawButton },
    ],
  });
}

/**
 * @param {Resource<Device[]>} devices
 * @param {Resource<Access["LinkResponse"][]>} links
 * @returns {Table<Post>}
 */
function postTable(devices, links) {
  /** @param {Post} officer */
  const hasAccess = ({ id }) =>
    links.value?.some((link) => link.assignment_id === id && devices.value?.some((each) => each.link_id === link.id));
  /** @param {Post} officer */
  const nameOf = ({ contact }) => contact?.name ?? "–";
  return new Table({
    label: t("access.officers"),
    key: (officer) => officer.id,
    empty: empty(t("access.no_officers")),
    columns: [
      {
        label: t("access.who"),
        cell: (officer) =>
          html`${nameOf(officer)} ${hasAccess(officer) ? tag(t("access.has_access"), "success") : nothing}`,
      },
      { label: t("access.post"), cell: ({ role }) => t(`role.${role}`) },
      { label: t("access.unit"), cell: ({ unit }) => unitName(unit) },
      {
        cell: (officer) =>
          button(t("access.create"), () => createLink(officer), { variant: "tertiary", about: nameOf(officer) }),
      },
    ],
  });
}

/** @param {Post} officer */
function createLink({ id, role, unit, contact }) {
  return act(
    async () => {
      const { until } = await renewToken();
      const link = await post("/access/links", { body: { role, unit, until, assignment_id: id } });
      const name = contact?.name ?? t(`role.${role}`);
      openDialog(
        name,
        () => html`<p>${t("access.link_about")}</p>${sharedLink(`${location.origin}/start#k=${link.key}`)}`,
      );
      const undo = () => post("/access/links/{link_id}/revoke", { path: { link_id: link.id }, body: {} });
      return { done: t("access.created", { name }), undo };
    },
    ({ errors }) => errors.assignment_id && t("access.post_unknown"),
  );
}
