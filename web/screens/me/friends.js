/** What a member can share with a friend: a petition, an open activity, or the form for joining. */

/** @import { Card } from "./cards.js" */
import { get, getAll } from "../../api/client.js";
import { coverTile } from "../../parts/cover.js";
import { html } from "../../parts/html.js";
import { card, rows } from "../../parts/layout.js";
import { load } from "../../parts/loading.js";
import { personalLink } from "../../subjects/members/personal_link.js";
import { capitalise, formatLongDay } from "../../texts/formats.js";
import { addresses } from "../../texts/programme.js";
import { t } from "./texts/index.js";

const MAX_EACH = 2;

const joining = () => ({ path: addresses.join, title: t("friends.join_title"), about: t("friends.join_about") });

const loadPetitions = () =>
  load(async () =>
    (await get("/membership/me/petitions", {})).items.map(({ id, title, online, paper }) => ({
      id,
      signatures: online + paper,
      path: `${addresses.petition}/${id}`,
      title,
      about: t("friends.petition"),
    })),
  );

const loadActivities = () =>
  load(async () =>
    (await getAll("/campaign/me/activities", {})).flatMap(({ public_path: path, title, starts_at }) =>
      path ? [{ path, title, about: capitalise(formatLongDay(starts_at)) }] : [],
    ),
  );

/** Returns the function that gives the first page's row for sharing: the newest petition, or else joining. */
export function askFriendRow() {
  const share = personalLink();
  const petitions = loadPetitions();
  return () => {
    const [petition] = petitions.value ?? [];
    return {
      lead: petition ? coverTile(petition.id, "pen-line") : coverTile("", "user-plus"),
      title: petition?.title ?? t("friends.title"),
      about: petition ? t("friends.signed", { count: petition.signatures }) : t("friends.to_join"),
      end: share(t("friends.share"), petition ?? joining()),
    };
  };
}

/** Everything to share. @returns {Card} */
export function friendsCard() {
  const share = personalLink();
  const lists = [loadPetitions(), loadActivities()];
  return () => {
    const pages = [...lists.flatMap(({ value }) => value?.slice(0, MAX_EACH) ?? []), joining()];
    const list = rows(
      pages.map((page) => ({ title: page.title, about: page.about, end: share(t("friends.share"), page) })),
    );
    return card({ title: t("friends.title") }, html`${list}<p class="soft">${t("friends.about")}</p>`);
  };
}
