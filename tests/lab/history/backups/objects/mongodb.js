// Each kind of collection, index and value.
const kinds = server.getDB("kinds"), run = command => kinds.runCommand(command);
const make = (name, options, documents) => { run(Object.assign({ create: name }, options)); run({ insert: name, documents }); };
make("values", {}, [{
    _id: 1, text: "größe", long: NumberLong("9007199254740993"), int: NumberInt(1), decimal: NumberDecimal("0.1"), date: new Date(0), id: ObjectId(),
    bytes: BinData(0, "AP8="), uuid: UUID(), pattern: /a/i, time: Timestamp(1, 2), low: MinKey(), high: MaxKey(), none: null, yes: true,
    list: [1, { a: 2 }], point: [1, 2],
}]);
run({ createIndexes: "values", indexes: [
    { key: { int: 1, long: -1 }, unique: true }, { key: { list: 1 }, sparse: true }, { key: { text: "text" } }, { key: { id: "hashed" } },
    { key: { point: "2d" } }, { key: { point: "2dsphere" } }, { key: { "$**": 1 } }, { key: { yes: 1 }, partialFilterExpression: { yes: true } },
    { key: { date: 1 }, hidden: true }, { key: { never: 1 }, expireAfterSeconds: 60 }, { key: { text: 1 }, collation: { locale: "de" } },
].map((index, n) => Object.assign({ name: "index" + n }, index)) });
make("capped", { capped: true, size: 4096, max: 2 }, [{ _id: 1 }, { _id: 2 }, { _id: 3 }]);
make("clustered", { clusteredIndex: { key: { _id: 1 }, unique: true } }, [{ _id: 1 }]);
make("series", { timeseries: { timeField: "at", metaField: "of" } }, [{ at: new Date(1e12), of: 1 }, { at: new Date(1e12 + 1), of: 1 }]);
make("it's (1 document) x.y", { collation: { locale: "de" }, changeStreamPreAndPostImages: { enabled: true } }, [{ _id: "a" }]);
make("checked", { validator: { $jsonSchema: { required: ["a"] } } }, [{ a: 1 }]);
make("fs.chunks", {}, [{ files_id: 1, n: 0, data: BinData(0, "AP8=") }]);
run({ insert: "system.js", documents: [{ _id: "seven", value: Code("function () { return 7; }") }] });
run({ create: "empty" });
run({ create: "one", viewOn: "values", pipeline: [{ $project: { text: 1 } }] });
run({ create: "two", viewOn: "one", pipeline: [] });
run({ aggregate: "one", pipeline: [{ $merge: "materialized" }], cursor: {} });
run({ createRole: "finder", privileges: [{ resource: { db: "kinds", collection: "" }, actions: ["find"] }], roles: [] });
run({ createUser: "finder", pwd: "made-up", roles: ["finder"] });
