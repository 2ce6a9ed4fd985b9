local t={} for i=1,20 do t['k'..i]=i end return t
---
local t={10,20,30,nil,50} return #t, t
---
return 1e14,1e15,123456789012345678,0.1,1/3,-1e-10,99999999999999,2^53,2^63,0/0,-(0/0),1/0,-1/0
---
local a; a.b=1
---
local a={} ; return a.b.c
---
return x.y
---
x = 5
---
string.x = 5
---
local s='x' return s+1
---
local s='10' return s+1, s*'2', -s, '0x10'+0
---
return {}..'x'
---
local t={} return 'a'..'b'..t.x
---
return 1 < 'x'
---
return {} < {}
---
return #nil
---
local f; f()
---
local t={} t.x()
---
local t={} t:foo()
---
local up=nil local function f() return up.x end return f()
---
local t={} t[nil]=1
---
local t={} t[0/0]=1
---
error('boom')
---
error('boom',0)
---
error('boom',2)
---
error({code=5})
---
error({err='text'})
---
error()
---
assert(false)
---
assert(nil,'msg')
---
return assert(1,2,3), pcall(error), pcall(error,'x'), pcall(function() error('in',1) end)
---
return select('#',nil,nil), select(2,'a','b','c'), select(-1,'a','b')
---
return select(0)
---
return unpack({1,2,3}), unpack({1,2,3},2), unpack({1,2,nil,4},1,4)
---
return string.format('%5d|%-5d|%05d|%+d|% d|%#x|%#o',3,3,3,3,3,255,8)
---
return string.format('%5.2f|%e|%g|%G|%.3g|%10.4s|',3.14159,12345.678,1e20,1e-10,0.0001234,'abcdefgh')
---
return string.format('%q','a"b\\c\nd\0e\r')
---
return string.format('%d','x')
---
return string.format('%s')
---
return string.format('%y',1)
---
return string.gsub('hello world','(%w+)','<%1>'), string.gsub('hello','','-'), string.gsub('abc','%w','%%%0')
---
return string.gsub('hello world','o',{o='0'}), string.gsub('abc','b',function(x) return x:upper() end)
---
return ('THE (quick) fox'):find('%((%a+)%)'), ('f(a(b)c)d'):match('%b()'), ('THE (quick) fox'):gsub('%f[%a]%a+','X')
---
return string.gsub('abc','(a','x')
---
return string.find('abc','[a')
---
return string.find('abc','%')
---
return string.char(256)
---
return tonumber('10',2),tonumber('zz',36),tonumber('8',8),tonumber(''),tonumber('0x'),tonumber('1e1'),tonumber('inf')
---
return math.floor(-3.5),math.fmod(-7,3),-7%3,7%-3,5.5%2,math.frexp(8),math.modf(-2.5)
---
local n=0/0 return math.fmod(n,-2),math.fmod(-n,2),math.fmod(5,n),math.fmod(5,-n),math.fmod(5,0),math.fmod(-5,0),math.fmod(1/0,2)
---
math.randomseed(42) return math.random(),math.random(100),math.random(5,9)
---
return math.random(0)
---
return table.concat({1,{},3})
---
local t={3,'a',1} table.sort(t) return t
---
local t={1,2,3,4,5,6,7,8} table.sort(t,function(a,b) return true end) return t
---
local t={} table.insert(t,'a') table.insert(t,1,'b') table.insert(t,5,'z') return t,#t
---
table.insert({},1,2,3)
---
return table.foreach({a=1},function(k,v) return k end), table.foreachi({7,8},function(i,v) if v==8 then return i end end)
---
local t=setmetatable({},{__index=function(t,k) return k..'!' end,__newindex=function(t,k,v) rawset(t,k,v*2) end,__call=function(self,a) return a+1 end,__tostring=function() return 'T' end}) t.x=5 return t.x,t.y,t(3),tostring(t)
---
local mt={__add=function(a,b) return 'add' end,__lt=function() return true end,__le=function() return false end,__eq=function() return true end,__concat=function(a,b) return 'cat' end,__unm=function() return 'neg' end} local a,b=setmetatable({},mt),setmetatable({},mt) return a+1,1+a,a<b,a<=b,a>b,a==b,a..'x','x'..a,-a
---
setmetatable(setmetatable({},{__metatable=1}),{})
---
local co=coroutine.create(function(a,b) local c=coroutine.yield(a+b) local d=coroutine.yield(c*2) return d,'end' end) return coroutine.resume(co,1,2),select(2,coroutine.resume(co,5)),coroutine.status(co),coroutine.resume(co,9),coroutine.status(co),coroutine.resume(co)
---
local f=coroutine.wrap(function() for i=1,3 do coroutine.yield(redis.call('incr','n')) end end) return f(),f(),f()
---
local co=coroutine.create(function() error('oops') end) return coroutine.resume(co)
---
local function f(...) return arg.n,arg[1] end return f(7,8)
---
local function f(n) if n==0 then return 0 end return 1+f(n-1) end return f(1000)
---
local function f() return 1+f() end return f()
---
local t={} for i=1,3 do t[i]=function() i=i+1 return i end end return t[1](),t[1](),t[2](),t[3]()
---
local x=1 local function g() x=x+1 return x end g() g() return x
---
local i=1 local t={} i,t[i]=i+1,20 return i,t[1],t[2]
---
local s=0 for i=10,1,-3 do s=s+i end for i=1,0 do s=s+100 end return s
---
for i='a',2 do end
---
for k in nil do end
---
local n=0 repeat local y=n n=n+1 until y>=3 return n
---
return cjson.encode({1,2,3}),cjson.encode({}),cjson.encode({a=1}),cjson.encode({1,nil,3}),cjson.encode('a/b"\n\1\127')
---
return cjson.encode({[1]=1,[100]=2})
---
return cjson.encode(function() end)
---
return cjson.encode(0/0)
---
return cjson.encode({1.5,1e20,123456789012,true,cjson.null}),cjson.decode('null')==cjson.null,tostring(cjson.null)
---
return cjson.decode('{"a":{"b":[1,2,{"c":"d"}]},"e":1.5e3,"f":"\\u00e9\\ud83d\\ude00","g":true}')
---
return cjson.decode('[1,2')
---
return cjson.decode('[+1,+1.5e1,+0x10]')
---
return cjson.decode('[+x]')
---
return cjson.decode('{"a" 1}')
---
return cmsgpack.pack(1,'a',{1,2},{a=1},nil,true,1.5,-100,70000,2^40,0.1), cmsgpack.unpack(cmsgpack.pack({1,{2,{3}}}))
---
return cmsgpack.unpack('\193')
---
return cmsgpack.unpack_one(cmsgpack.pack(1,2,3)), cmsgpack.unpack_limit(cmsgpack.pack(1,2,3),2,0)
---
return struct.pack('>I2h',1,-2), struct.unpack('>I2h',struct.pack('>I2h',1,-2)), struct.size('!4bi'), struct.pack('s','abc')
---
return struct.unpack('i4','ab')
---
return bit.band(0xff,0x0f),bit.bnot(0),bit.tohex(255),bit.tohex(-1,4),bit.bswap(1),bit.rol(1,33),bit.arshift(-8,1),bit.tobit(2^32+5)
---
return loadstring('return 1+1')(), loadstring('x x'), loadstring('return ...','=chunk')(7)
---
return pcall(loadstring('error("q")','@f')), pcall(loadstring('error("q")')), pcall(loadstring('\n\nlocal x=nil;x()'))
---
return xpcall(function() error('a') end,function(e) return 'H:'..e end), xpcall(function() return 5 end,tostring)
---
return 'a\65\066\z', "tab\tnl\n", [[long
string]], [==[a]]b]==]
---
return string.find('a\0b','%z'), ('abc'):sub(-2,-1), ('abc'):sub(0), ('abc'):sub(5), ('abc'):rep(0)
---
local t={} for i=1,100 do t[i]=i end for i=1,90 do t[i]=nil end return #t
---
local t={} t[4]=4 t[3]=3 t[2]=2 t[1]=1 return #t,t
---
return #{1,2,nil,4,nil}, #{n=1}, #{[1]=1,[2]=2,[4]=4}, #{nil,2}
---
return redis.call('set','k','v').ok, redis.call('get','k'), redis.call('get','none'), redis.call('lrange','none',0,-1)
---
return redis.call()
---
return redis.call('nosuch')
---
return redis.call('get')
---
return redis.call('get',{})
---
return redis.call('multi')
---
redis.call('set','s','v') return redis.pcall('lpush','s',1), pcall(redis.call,'lpush','s',1)
---
redis.call('set','s','v') redis.call('lpush','s',1)
---
return redis.error_reply('oops'), redis.error_reply('-My Err'), redis.status_reply('fine'), redis.sha1hex('')
---
redis.setresp(3) redis.call('hset','h','a',1) return redis.call('hgetall','h'), redis.call('get','none')
---
return redis.setresp(4)
---
local t={} for i=1,9 do t[('long key '):rep(i)..i]=i end return t
---
local a
for k in
3
do
end
---
for i=
'x',
10
do
end
---
local a={}
a.x.y
=
1
---
local a={}
a.x.y={
1,
}
---
local a={}
a.x.y,
a.z
=
1,
2
---
function
foo()

end
---
x
=
1
---
local a={
[nil]=
1,
2}
---
return
nope
+
1
---
local a
return a.x
and 1
---
local a
return type(
a.x
)
---
local a
return type(a.x
,
1)
---
local a
return (a.x
)
---
local a
return {
a.x,
}
---
local a
return {
a.x
,
1}
---
local a
return {
k=a.x
,
1}
---
local a
return a.x
:y()
---
local function f(n) if n==0 then return 'end',2 end return f(n-1) end return f(1e6)
---
local odd local function even(n,...) if n==0 then return true,... end return odd(n-1,...) end odd=function(n,...) if n==0 then return false,... end return even(n-1,...) end return even(1e5+1,1,nil,3)
---
local o={n=0} function o:f(a,b,c) if self.n==1e5 then return a,b,c end self.n=self.n+1 return self:f(b,c,a) end return o:f(1,2,3)
---
local t=setmetatable({},{__call=function(t,n) if n==0 then return 0 end return t(n-1) end}) return t(1e5)
---
local function id(...) return ... end local function f(...) return id(...) end local t={3,1,2} table.sort(t,function(a,b) return f(a<b) end) return t,f(),f(1),f(1,2),f(1,2,3),setmetatable({},{__index=function(_,k) return f(k) end}).x,f(1,2,3,4)
---
local function g() error('x',2) end
local function f() return g() end
f()
---
local function g() error('x',3) end
local function f() return g() end
f()
---
local function f()
return error('x') end
f()
---
local function f(a)
return a(1) end
f()
---
redis.call('sadd','unsorted','b','a','aa','c',10,9) return redis.call('sort','unsorted','by','_'),redis.call('sort_ro','unsorted','by','_','desc','limit',1,3,'get','#')
---
return redis.pcall('wait',1,0),redis.pcall('waitaof',0,1,0)
---
local o={} for w in string.gfind('a b','%a') do o[#o+1]=w end return o,string.gfind==string.gmatch
---
return load(function() return {} end)
---
return load(function() error({1}) end)
---
local i=0 return load(function() i=i+1 return ({'return ',12})[i] end)()
---
return pcall(error,'x',2)
---
local j=cjson.new() local before=j.decode_array_with_array_mt() j.decode_array_with_array_mt(true) local t=j.decode('[[],{},[1]]') return before,j.encode(t),getmetatable(t),getmetatable(t[2]),pcall(function() getmetatable(t).a=1 end)
---
local function a(t,v) return cjson.encode(setmetatable(t,{__is_cjson_array=v})) end return a({},true),a({1,2,a=3},1),a({},false),a({[1]=1,[100]=2},true)
---
local j=cjson.new() return j.decode_array_with_array_mt('on'),j.encode_keep_buffer('off'),j.encode_invalid_numbers('on'),j.encode_invalid_numbers('null'),pcall(function() j.encode_keep_buffer(1) end)
