/// Hands each request of an `init(from:)` to a `Sampler`.
struct SampleDecoder: Decoder, SingleValueDecodingContainer {
    let sampler: Sampler
    /// The case to take, if the type is an enum.
    let choice: Int
    let key: String
    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    func container<Key: CodingKey>(keyedBy type: Key.Type) -> KeyedDecodingContainer<Key> {
        KeyedDecodingContainer(Keyed(decoder: self))
    }

    func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
        throw Sampler.Failure(reason: "\(key) is a collection that Sampler does not know")
    }

    func singleValueContainer() -> any SingleValueDecodingContainer { self }
    func decodeNil() -> Bool { sampler.isMinimal }
    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try sampler.make(type, key: key) }

    private struct Keyed<Key: CodingKey>: KeyedDecodingContainerProtocol {
        let decoder: SampleDecoder
        var codingPath: [any CodingKey] { [] }
        /// Only enums ask for this, and take the one key as their case.
        var allKeys: [Key] { [Sampler.plainCase(Key.self, decoder.choice)] }

        func contains(_ key: Key) -> Bool { !decoder.sampler.isMinimal }
        func decodeNil(forKey key: Key) -> Bool { decoder.sampler.isMinimal }

        func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value {
            try decoder.sampler.make(type, key: key.stringValue)
        }

        func nestedContainer<Nested: CodingKey>(
            keyedBy type: Nested.Type,
            forKey key: Key
        )
            -> KeyedDecodingContainer<Nested>
        {
            decoder.container(keyedBy: type)
        }

        func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
            try decoder.unkeyedContainer()
        }

        func superDecoder() -> any Decoder { decoder }
        func superDecoder(forKey key: Key) -> any Decoder { decoder }
    }
}
