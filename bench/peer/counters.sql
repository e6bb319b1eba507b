-- The peers' tables. The counters are the same as those of metrics.
CREATE TABLE processed_event (event_id uuid PRIMARY KEY);
CREATE TABLE day_counter (
    unit varchar(64), measure varchar(60), day date, value bigint NOT NULL, own bigint NOT NULL,
    PRIMARY KEY (unit, measure, day)
);
CREATE TABLE year_counter (
    unit varchar(64), measure varchar(60), year integer, value bigint NOT NULL,
    PRIMARY KEY (unit, measure, year)
);
