import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives

/// Makes values of a `Decodable` type that together use every property and every enum case reachable from it.
///
/// It answers whatever `init(from:)` asks for, so no property can be forgotten. A type that has been covered once is
/// given its smallest value from then on, which keeps the samples short and also covers absent optionals.
final class Sampler {
    struct Failure: Error {
        let reason: String
    }

    private static let mostSamples = 1000

    /// Whether optionals are nil and collections empty.
    private(set) var isMinimal = false
    private let separatesCases: Bool
    private var covered: Set<String> = []
    /// For each enum, its first case that is not covered yet.
    private var nextCase: [String: Int] = [:]
    /// Whether the value being made has left something uncovered.
    private var leftWork = false
    private var enclosing: [String] = []
    private var scope = ""
    private var number = 0

    private init(separatesCases: Bool) { self.separatesCases = separatesCases }

    /// The samples of a type; with `separatesCases`, those of each case of an enum are complete by themselves.
    static func samples<Value: Decodable>(of type: Value.Type, separatesCases: Bool = false) throws -> [Value] {
        let sampler = Sampler(separatesCases: separatesCases)
        var values: [Value] = []
        repeat {
            guard values.count < mostSamples else { throw Failure(reason: "\(type) is never covered") }
            (sampler.leftWork, sampler.number) = (false, 0)
            values.append(try sampler.make(type, key: "value"))
        } while sampler.leftWork
        return values + [try sampler.make(type, key: "value")]
    }

    func make<Value: Decodable>(_ type: Value.Type, key: String) throws -> Value {
        if let simple = try simple(type, key: key) as? Value { return simple }
        let name = String(reflecting: type)
        let nesting = enclosing.count { $0 == name }
        guard nesting < 2 else { throw Failure(reason: "\(name) contains itself") }
        let id = enclosing.isEmpty ? name : scope + name
        enclosing.append(name)
        defer { enclosing.removeLast() }
        let count = Self.caseCount(type) ?? 1
        if isMinimal || nesting > 0 || covered.contains(id) { return try smallest(type, count: count, key: key) }

        let choice = nextCase[id, default: 0]
        if separatesCases, enclosing.count == 1 { scope = "\(choice) " }
        let earlier = leftWork
        leftWork = false
        let value = try build(type, choice: choice, key: key)
        if !leftWork {
            nextCase[id] = choice + 1
            if choice + 1 == count { covered.insert(id) } else { leftWork = true }
        }
        leftWork = leftWork || earlier
        return value
    }

    private func smallest<Value: Decodable>(_ type: Value.Type, count: Int, key: String) throws -> Value {
        try minimally {
            for choice in 0..<count - 1 {
                if let value = try? build(type, choice: choice, key: key) { return value }
            }
            return try build(type, choice: count - 1, key: key)
        }
    }

    private func minimally<Value>(_ body: () throws -> Value) rethrows -> Value {
        let earlier = isMinimal
        isMinimal = true
        defer { isMinimal = earlier }
        return try body()
    }

    private func build<Value: Decodable>(_ type: Value.Type, choice: Int, key: String) throws -> Value {
        if type is any RawRepresentable.Type, Self.caseCount(type) != nil { return Self.plainCase(type, choice) }
        let decoder = SampleDecoder(sampler: self, choice: choice, key: key)
        // Its two cases differ in whether a key is present.
        if type == ListeningPlace.self, choice == 1 { return try minimally { try Value(from: decoder) } }
        return try Value(from: decoder)
    }

    /// Scalars, collections, and the types whose text has a syntax.
    private func simple(_ type: Any.Type, key: String) throws -> Any {
        if let collection = type as? any SampledCollection.Type { return try collection.sample(self, key: key) }
        if let integer = type as? any BinaryInteger.Type { return integer.init(nextNumber()) }
        switch type {
        case is String.Type: return key
        case is Bool.Type: return !isMinimal
        case is Double.Type: return Double(nextNumber()) + 0.5
        case is ClosedRange<Int>.Type: return 1...nextNumber()
        case is Range<Int64>.Type: return Range<Int64>(uncheckedBounds: (1, 2))
        case is IPAddress.Type: return IPAddress(isMinimal ? "192.0.2.7" : "2001:db8::7") as Any
        case is DecisionNumber.Type: return DecisionNumber("7.3") as Any
        default: return ()
        }
    }

    private func nextNumber() -> Int {
        number = number % 100 + 1
        return number
    }

    /// The number of cases of an enum, from its type descriptor in Swift's stable ABI; nil for other types.
    static func caseCount(_ type: Any.Type) -> Int? {
        let metadata = unsafeBitCast(type, to: UnsafeRawPointer.self)
        guard metadata.load(as: Int.self) == 0x201 else { return nil }
        let descriptor = metadata.load(fromByteOffset: MemoryLayout<Int>.size, as: UnsafeRawPointer.self)
        let withPayload = descriptor.load(fromByteOffset: 20, as: UInt32.self) & 0xFF_FFFF
        return Int(withPayload + descriptor.load(fromByteOffset: 24, as: UInt32.self))
    }

    /// A case of an enum without payloads, which is stored as its position.
    static func plainCase<Value>(_ type: Value.Type, _ position: Int) -> Value {
        withUnsafeBytes(of: position.littleEndian) { $0.load(as: type) }
    }
}

private protocol SampledCollection {
    static func sample(_ sampler: Sampler, key: String) throws -> Self
}

extension Array: SampledCollection where Element: Decodable {
    fileprivate static func sample(_ sampler: Sampler, key: String) throws -> Self {
        sampler.isMinimal ? [] : [try sampler.make(Element.self, key: key)]
    }
}

extension Defaulted: SampledCollection {
    fileprivate static func sample(_ sampler: Sampler, key: String) throws -> Self {
        var field = Self()
        field.wrappedValue = try sampler.make(Default.Value.self, key: key)
        return field
    }
}

extension Set: SampledCollection where Element: Decodable {
    fileprivate static func sample(_ sampler: Sampler, key: String) throws -> Self {
        Set(try [Element].sample(sampler, key: key))
    }
}

extension Dictionary: SampledCollection where Key: Decodable, Value: Decodable {
    fileprivate static func sample(_ sampler: Sampler, key: String) throws -> Self {
        sampler.isMinimal ? [:] : [try sampler.make(Key.self, key: "key"): try sampler.make(Value.self, key: key)]
    }
}
