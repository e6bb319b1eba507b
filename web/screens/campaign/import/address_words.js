/** The words by which address lists in Swedish and English name their columns and count their doors. */

/** The headers of OpenStreetMap, OpenAddresses, Lantmäteriet and homemade lists. */
export const HEADERS = {
  street: "addr:street, gatuadress, adress, adresser, gata, gatunamn, adressområde, street, address, addresses",
  number: "addr:housenumber, gatunummer, husnummer, adressplats, adressplatsnummer, nummer, nr, house number, number",
  letter: "littera, bokstav, bokstavstillägg, uppgång, letter",
  flat: "addr:unit, addr:door, lägenhetsnummer, lägenhet, lgh, lghnr, flat, apartment, unit",
  town: "addr:city, postort, ort, stad, town, city",
  postcode: "addr:postcode, postnummer, postnr, postcode, postal code, eircode, zip",
  village: "addr:place, by, gårdsadressområde, village, townland",
  other: `addr:hamlet, addr:suburb, addr:district, addr:housename, addr:block, addr:entrance, kommun, kommundel, hus,
    port, trappa, trapphus, våning, district, building, block, entrance, stair, staircase, floor`,
  longitude: "longitud, longitude, lon, lng",
  latitude: "latitud, latitude, lat",
  floors: "våningar, antal våningar, floors",
  doors: "dörrar, dörrar per våning, doors, doors per floor",
  total: "antal lägenheter, antal lgh, lägenheter, antal hushåll, number of flats, flats, apartments, households",
};

/** An address with its number of doors, such as `Storgatan 6, 12 lgh`. */
export const WITH_FLAT_COUNT =
  /^(.*?\d.*?)[, ]+\(?([1-9]\d{0,2}) ?(?:st\.? )?(?:lgh|lägenheter|dörrar|flats|apartments|doors)\.?\)?$/i;
